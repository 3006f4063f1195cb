package io.berth.build;

import io.berth.code.FileTrees;
import io.berth.manifest.FunctionRuntime;
import io.berth.templates.SourceTimes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What Maven and Gradle have in common. A project becomes its classes, with its libraries in {@code
 * lib}. If the template names an artifact of the project, the build makes that instead.
 */
public abstract class JavaRecipe extends BuildRecipe {
    private static final Pattern MAIN_JAR =
            Pattern.compile("(?!original-).*(?<!-sources|-javadoc|-tests|-plain)\\.jar");
    private static final Pattern PACKS_LIBRARIES =
            Pattern.compile("shade|shadow|assembly|zipTree|copy-dependencies|quarkus|micronaut");

    /** Gradle 9 and Maven 4 need this version to run, whichever one they compile for. */
    private static final int TOOL_VERSION = 17;

    private static final Pattern JVM_TOO_OLD =
            Pattern.compile("(?i)requires (JVM|Java) \\d+|UnsupportedClassVersionError");
    private static final Pattern SOURCE =
            Pattern.compile(
                    "(?s).*/(src/main(/.*)?|pom\\.xml|gradle\\.properties|[^/]*\\.(gradle(\\.kts)?|versions\\.toml))");

    /** The version for a function that names none, which every worker has. */
    private static final int DEFAULT_VERSION = 17;

    final Path project;

    JavaRecipe(final BuildRequest request, final SourceIndex index, final Path project) {
        super(request, index);
        this.project = project;
    }

    static Optional<BuildRecipe> of(final BuildRequest request, final SourceIndex index)
            throws IOException {
        final Optional<JavaRecipe> found =
                SourceIndex.upwards(request.path()).stream()
                        .filter(up -> up.equals(request.path()) || namesArtifactOf(request, up))
                        .flatMap(up -> in(up, request, index).stream())
                        .findFirst();
        return found.isEmpty() || found.get().isReady()
                ? Optional.empty()
                : Optional.of(found.get());
    }

    /**
     * Only a template asks for an artifact to be built. A command that names one means the file.
     */
    private static boolean namesArtifactOf(final BuildRequest request, final Path directory) {
        return !request.runtime().isEmpty()
                && directory
                        .relativize(request.path())
                        .toString()
                        .matches("(target|build)/.*\\.(jar|zip)");
    }

    private static Optional<JavaRecipe> in(
            final Path directory, final BuildRequest request, final SourceIndex index) {
        if (Files.exists(directory.resolve(MavenRecipe.FILE))) {
            return Optional.of(new MavenRecipe(request, index, directory));
        }
        return GradleRecipe.scriptIn(directory, "build")
                .map(any -> new GradleRecipe(request, index, directory));
    }

    /** Returns the jar that a project's own build has made last, as those with libraries are. */
    public static Optional<Path> newestJarOf(final Path project) throws IOException {
        final boolean isMaven = Files.exists(project.resolve(MavenRecipe.FILE));
        return FileTrees.list(project.resolve(isMaven ? "target" : "build/libs")).stream()
                .filter(file -> MAIN_JAR.matcher(file.getFileName().toString()).matches())
                .max(Comparator.comparingLong(file -> file.toFile().lastModified()));
    }

    final boolean namesArtifact() {
        return !project.equals(request.path());
    }

    private Optional<Path> earlierResult() throws IOException {
        return namesArtifact()
                ? Optional.of(request.path()).filter(Files::isRegularFile)
                : newestJarOf(project);
    }

    private boolean isCurrent() throws IOException {
        final Path result = earlierResult().orElse(null);
        return result != null && roots().stream().noneMatch(root -> isOutdated(result, root));
    }

    private static boolean isOutdated(final Path jar, final Path directory) {
        return SourceTimes.isOutdated(
                jar, directory, file -> SOURCE.matcher(file.toString()).matches());
    }

    private boolean isReady() throws IOException {
        if (request.isLayer() && !namesArtifact() && request.settings().method().isEmpty()) {
            return true;
        }
        return isCurrent() && isComplete() && index.keeps(earlierResult().orElseThrow());
    }

    private boolean isComplete() throws IOException {
        return namesArtifact()
                || !request.isLayer()
                        && (PACKS_LIBRARIES.matcher(script()).find() || !hasLibraries());
    }

    /** Returns the directory of the whole build, which is above a module's own. */
    abstract Path top() throws IOException;

    /** Returns the text of the project's build file. */
    abstract String script() throws IOException;

    abstract boolean hasLibraries() throws IOException;

    abstract String program();

    /** Returns the start of the option that makes a newer JDK compile for a version of Java. */
    abstract String releaseOption();

    abstract List<String> arguments(BuildWorkspace workspace) throws IOException;

    /** Returns the classes and libraries after the build. */
    abstract Product collect(BuildWorkspace workspace) throws IOException;

    /** The project's wrapper comes first, since it has the version that the project expects. */
    private List<List<String>> launchers(final Tools tools, final BuildWorkspace workspace)
            throws IOException {
        final List<List<String>> launchers = new ArrayList<>();
        final Path wrapper = top().resolve(program() + 'w');
        // A wrapper that was checked out on Windows cannot run.
        if (Files.isRegularFile(wrapper) && !SourceIndex.text(wrapper).contains("\r\n")) {
            final Path path = workspace == null ? wrapper : workspace.copyOf(wrapper);
            launchers.add(List.of("/bin/sh", path.toString()));
        }
        tools.find(program()).ifPresent(path -> launchers.add(List.of(path.toString())));
        return launchers;
    }

    @Override
    final void check(final Tools tools) throws IOException {
        if (launchers(tools, null).isEmpty()) {
            tools.require(program(), "install " + tool() + ", or add its wrapper to the project");
        }
    }

    @Override
    final Path directory() {
        return project;
    }

    @Override
    List<Path> roots() throws IOException {
        return List.of(top());
    }

    @Override
    final List<Object> settings() {
        return List.of(project.relativize(request.path()), request.version());
    }

    @Override
    final String need() throws IOException {
        if (earlierResult().isEmpty()) {
            return "the %s project has not been built".formatted(tool());
        }
        final String doubt = isComplete() ? " may be outdated" : " may lack its libraries";
        return earlierResult().get() + (isCurrent() ? doubt : " is older than its sources");
    }

    @Override
    final Product run(final BuildWorkspace workspace) throws IOException {
        final Optional<Path> jdk = oldestJdkFor(request.version(), workspace.tools);
        if (jdk.isEmpty()) {
            workspace.tools.say(
                    "no JDK for %s was found, so the build may fail: set JAVA_HOME to one"
                            .formatted(request.runtime()));
        }
        try {
            runTool(workspace, jdk, List.of());
        } catch (final BuildFailure failure) {
            if (!JVM_TOO_OLD.matcher(failure.output()).find()
                    || request.version().isEmpty()
                    || Integer.parseInt(request.version()) >= TOOL_VERSION) {
                throw failure;
            }
            runTool(
                    workspace,
                    oldestJdkFor(String.valueOf(TOOL_VERSION), workspace.tools),
                    List.of(releaseOption() + request.version()));
        }
        if (!namesArtifact()) {
            return collect(workspace);
        }
        final Path artifact = workspace.copyOf(request.path());
        if (!Files.isRegularFile(artifact)) {
            final Stream<Path> made =
                    FileTrees.list(artifact.getParent()).stream().filter(Files::isRegularFile);
            final List<Path> names = made.map(Path::getFileName).sorted().toList();
            throw new BuildFailure(
                    "%s has not made %s, but %s: correct the path, or name the project's directory"
                            .formatted(tool(), project.relativize(request.path()), names));
        }
        return Product.ofZip(artifact);
    }

    private void runTool(
            final BuildWorkspace workspace, final Optional<Path> jdk, final List<String> options)
            throws IOException {
        final Map<String, String> variables =
                jdk.map(home -> Map.of("JAVA_HOME", home.toString())).orElse(Map.of());
        final List<List<String>> launchers = launchers(workspace.tools, workspace);
        for (final List<String> launcher : launchers) {
            final List<String> command = new ArrayList<>(launcher);
            command.addAll(options);
            command.addAll(arguments(workspace));
            try {
                workspace.run(workspace.copyOf(top()), variables, command);
                break;
            } catch (final BuildFailure failure) {
                // A wrapper needs its jar and a download, which an installed tool does not.
                final boolean isOfWrapper =
                        failure.isUnavailable()
                                || failure.output()
                                        .matches("(?is).*wrapper(main|\\.jar|\\.Install).*");
                if (!isOfWrapper || launcher == launchers.get(launchers.size() - 1)) {
                    throw failure;
                }
            }
        }
    }

    /**
     * Returns the oldest JDK that can compile for the version, because a project that names no
     * release gets class files for the JDK's own. Of equal ones, {@code JAVA_HOME} wins.
     */
    private static Optional<Path> oldestJdkFor(final String version, final Tools tools)
            throws IOException {
        final List<Path> homes = new ArrayList<>();
        final String own = tools.environment().getOrDefault("JAVA_HOME", "");
        if (!own.isEmpty()) {
            homes.add(Path.of(own));
        }
        final Optional<Path> compiler = tools.find("javac");
        if (compiler.isPresent()) {
            homes.add(compiler.get().toRealPath().getParent().resolve("..").normalize());
        }
        homes.add(Path.of(System.getProperty("java.home")));
        homes.addAll(FileTrees.list(Path.of("/usr/lib/jvm")).stream().sorted().toList());
        final int wanted = version.isEmpty() ? DEFAULT_VERSION : Integer.parseInt(version);
        Path best = null;
        int bestVersion = Integer.MAX_VALUE;
        for (final Path home : homes) {
            final int found = versionOfJdk(home);
            if (found >= wanted && found < bestVersion) {
                best = home;
                bestVersion = found;
            }
        }
        return Optional.ofNullable(best);
    }

    private static int versionOfJdk(final Path home) throws IOException {
        final String version =
                SourceIndex.text(home.resolve("release"))
                        .lines()
                        .filter(line -> line.startsWith("JAVA_VERSION="))
                        .map(FunctionRuntime.JAVA::versionIn)
                        .findFirst()
                        .orElse("");
        return version.isEmpty() || !Files.isExecutable(home.resolve("bin/javac"))
                ? 0
                : Integer.parseInt(version);
    }
}
