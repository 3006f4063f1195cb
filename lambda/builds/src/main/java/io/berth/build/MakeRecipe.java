package io.berth.build;

import io.berth.templates.BuildSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** SAM's {@code makefile} method: the target {@code build-ID} fills {@code ARTIFACTS_DIR}. */
final class MakeRecipe extends BuildRecipe {
    private final Path makefile;
    private final Path working;
    private final String target;

    MakeRecipe(final BuildRequest request, final SourceIndex index) {
        super(request, index);
        makefile = makefileIn(option(BuildSettings.CONTEXT_PATH, request.path()));
        working = option(BuildSettings.WORKING_DIRECTORY, projectRoot());
        target = "build-" + request.settings().logicalId();
    }

    /** SAM uses the Makefile of a custom runtime also if the template names no method. */
    static boolean isImplied(final BuildRequest request) throws IOException {
        final String target = Pattern.quote("build-" + request.settings().logicalId());
        return request.settings().method().isEmpty()
                && !hasHandler(request)
                && Pattern.compile("(?m)^" + target + "\\s*:")
                        .matcher(SourceIndex.text(makefileIn(request.path())))
                        .find();
    }

    private static Path makefileIn(final Path directory) {
        return Stream.of("Makefile", "makefile", "GNUmakefile")
                .map(directory::resolve)
                .filter(Files::isRegularFile)
                .findFirst()
                .orElse(directory.resolve("Makefile"));
    }

    private static boolean hasHandler(final BuildRequest request) {
        return request.handlerFiles().stream()
                .anyMatch(name -> Files.exists(request.path().resolve(name)));
    }

    private Path option(final String name, final Path ifAbsent) {
        return Path.of(request.settings().option(name, ifAbsent.toString()))
                .toAbsolutePath()
                .normalize();
    }

    private Path projectRoot() {
        return option(BuildSettings.PROJECT_ROOT, request.path());
    }

    @Override
    String tool() {
        return "make " + target;
    }

    @Override
    void check(final Tools tools) {
        if (!Files.isRegularFile(makefile)) {
            throw new BuildFailure(
                    "its BuildMethod is makefile, but %s does not exist: correct ContextPath"
                            .formatted(makefile),
                    "",
                    true);
        }
        tools.require("make", "install GNU Make");
    }

    @Override
    List<Path> roots() {
        return List.of(request.path(), projectRoot(), working, makefile);
    }

    @Override
    boolean hasReferences(final String fileName) {
        return fileName.matches(
                "(M|m|GNUm)akefile|.*\\.mk|go\\.mod|package\\.json|requirements.*\\.txt");
    }

    @Override
    boolean readsPackages() {
        return true;
    }

    @Override
    String commands() throws IOException {
        return SourceIndex.text(makefile);
    }

    @Override
    List<Object> settings() {
        return List.of(
                target,
                request.path().relativize(makefile),
                request.path().relativize(working),
                request.architecture());
    }

    @Override
    String need() {
        return "the target %s of %s has not run".formatted(target, makefile);
    }

    @Override
    Product run(final BuildWorkspace workspace) throws IOException {
        final Path artifacts = workspace.emptied("artifacts");
        workspace.run(
                workspace.copyOf(working),
                Map.of("ARTIFACTS_DIR", artifacts.toString()),
                List.of(
                        workspace.tools.require("make", ""),
                        "--makefile",
                        workspace.copyOf(makefile).toString(),
                        target));
        return new Product().addTree("", artifacts);
    }
}
