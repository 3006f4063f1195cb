package io.berth.build;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Builds a Maven project, and the modules of the same build that it depends on. */
final class MavenRecipe extends JavaRecipe {
    static final String FILE = "pom.xml";

    private static final String LIBRARIES = "target/berth-libraries";
    private static final Pattern MODULE = Pattern.compile("<module>([^<\\x00]{1,300})</module>");
    private static final Pattern DEPENDENCY = Pattern.compile("(?s)<dependency>.*?</dependency>");
    private static final Pattern NOT_DEPLOYED =
            Pattern.compile("<scope>\\s*(test|provided|import)|aws-lambda-java-core");

    MavenRecipe(final BuildRequest request, final SourceIndex index, final Path project) {
        super(request, index, project);
    }

    @Override
    String tool() {
        return "Maven";
    }

    @Override
    String program() {
        return "mvn";
    }

    @Override
    boolean hasReferences(final String fileName) {
        return fileName.equals(FILE);
    }

    @Override
    Path top() throws IOException {
        Path top = project;
        for (final Path up : SourceIndex.upwards(project)) {
            if (MODULE.matcher(SourceIndex.text(up.resolve(FILE)))
                    .results()
                    .map(module -> up.resolve(module.group(1).strip()).normalize())
                    .anyMatch(top::equals)) {
                top = up;
            }
        }
        return top;
    }

    /** A parent is at {@code ../pom.xml} by default, and need not list its children. */
    @Override
    List<Path> roots() throws IOException {
        final List<Path> roots = new ArrayList<>(List.of(top()));
        for (Path up = top();
                up.getParent() != null && SourceIndex.text(up.resolve(FILE)).contains("<parent>");
                up = up.getParent()) {
            roots.add(up.resolveSibling(FILE));
        }
        return roots;
    }

    @Override
    String releaseOption() {
        return "-Dmaven.compiler.release=";
    }

    @Override
    String script() throws IOException {
        return SourceIndex.text(project.resolve(FILE)) + SourceIndex.text(top().resolve(FILE));
    }

    @Override
    boolean hasLibraries() throws IOException {
        return DEPENDENCY
                .matcher(script())
                .results()
                .anyMatch(one -> !NOT_DEPLOYED.matcher(one.group()).find());
    }

    @Override
    List<String> arguments(final BuildWorkspace workspace) throws IOException {
        final List<String> arguments =
                new ArrayList<>(List.of("--batch-mode", "-DskipTests", "package"));
        if (!namesArtifact()) {
            arguments.addAll(
                    List.of(
                            "dependency:copy-dependencies",
                            "-DincludeScope=runtime",
                            "-Dmdep.prependGroupId=true",
                            "-DoutputDirectory=" + LIBRARIES));
        }
        if (!top().equals(project)) {
            arguments.addAll(
                    List.of("--projects", top().relativize(project).toString(), "--also-make"));
        }
        return arguments;
    }

    @Override
    Product collect(final BuildWorkspace workspace) throws IOException {
        final Path copy = workspace.copyOf(project);
        final Product product =
                new Product().addTree(request.prefix("java") + "lib/", copy.resolve(LIBRARIES));
        if (!request.isLayer()) {
            return product.addTree("", copy.resolve("target/classes"));
        }
        newestJarOf(copy)
                .ifPresent(
                        jar -> product.add("java/lib/", Map.of(jar.getFileName().toString(), jar)));
        return product;
    }
}
