package io.berth.build;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Builds a Gradle project with a task that an init script adds. */
final class GradleRecipe extends JavaRecipe {
    private static final String SCRIPT = "berth.gradle";
    private static final Pattern LIBRARY =
            Pattern.compile(
                    "(?m)^\\s*(implementation|api|compile|runtimeOnly)\\b(?!.*aws-lambda-java-core)");

    GradleRecipe(final BuildRequest request, final SourceIndex index, final Path project) {
        super(request, index, project);
    }

    /** Returns the script of a name such as {@code build}, in Groovy or Kotlin. */
    static Optional<Path> scriptIn(final Path directory, final String name) {
        return Stream.of(".gradle", ".gradle.kts")
                .map(ending -> directory.resolve(name + ending))
                .filter(Files::isRegularFile)
                .findFirst();
    }

    @Override
    String tool() {
        return "Gradle";
    }

    @Override
    String program() {
        return "gradle";
    }

    @Override
    boolean hasReferences(final String fileName) {
        return fileName.matches(".*\\.gradle(\\.kts)?");
    }

    @Override
    Path top() {
        return SourceIndex.upwards(project).stream()
                .filter(up -> scriptIn(up, "settings").isPresent())
                .findFirst()
                .orElse(project);
    }

    @Override
    String releaseOption() {
        return "-PberthRelease=";
    }

    @Override
    String script() throws IOException {
        return SourceIndex.text(scriptIn(project, "build").orElseThrow());
    }

    @Override
    boolean hasLibraries() throws IOException {
        return LIBRARY.matcher(script()).find();
    }

    @Override
    List<String> arguments(final BuildWorkspace workspace) throws IOException {
        try (InputStream in = GradleRecipe.class.getResourceAsStream(SCRIPT)) {
            Files.copy(in, workspace.own(SCRIPT), StandardCopyOption.REPLACE_EXISTING);
        }
        return List.of(
                "--no-daemon",
                "--console=plain",
                "--init-script",
                workspace.own(SCRIPT).toString(),
                "--project-dir",
                workspace.copyOf(project).toString(),
                "-PberthProject=" + workspace.copyOf(project),
                "-PberthOutput=" + workspace.emptied("output"),
                "-PberthArtifact=" + (namesArtifact() ? workspace.copyOf(request.path()) : ""),
                "-PberthLayer=" + request.isLayer(),
                "berthPackage");
    }

    @Override
    Product collect(final BuildWorkspace workspace) throws IOException {
        return new Product().addTree(request.prefix("java"), workspace.own("output"));
    }
}
