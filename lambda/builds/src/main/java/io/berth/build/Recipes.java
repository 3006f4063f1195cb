package io.berth.build;

import io.berth.manifest.FunctionRuntime;
import io.berth.templates.BuildSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Chooses how code is built, from the template's method, the runtime and the files. */
final class Recipes {
    private static final List<FunctionRuntime> DETECTED =
            List.of(
                    FunctionRuntime.JAVA,
                    FunctionRuntime.NODE,
                    FunctionRuntime.PYTHON,
                    FunctionRuntime.GO);

    /** A file that lists packages if it contains {@code sign}, and the file that replaces it. */
    private record Unread(String runtime, String file, String sign, String unless) {}

    private static final List<Unread> UNREAD =
            List.of(
                    new Unread("python", "setup.py", "install_requires", Requirements.LIST),
                    new Unread("python", "setup.cfg", "install_requires", Requirements.LIST),
                    new Unread("python", "environment.yml", "dependencies", Requirements.LIST),
                    new Unread(
                            "python",
                            "pyproject.toml",
                            "(?m)^dynamic.*['\"]dependencies",
                            Requirements.LIST),
                    new Unread("ruby", "Gemfile", "(?m)^gem\\b", "vendor/bundle"));

    private Recipes() {}

    static Optional<BuildRecipe> choose(final BuildRequest request, final SourceIndex index)
            throws IOException {
        final String method = request.settings().method();
        final Path path = request.path();
        if (request.settings() == BuildSettings.NONE) {
            return Optional.empty();
        }
        if (method.equals(BuildSettings.MAKEFILE) && Files.isDirectory(path)) {
            return Optional.of(new MakeRecipe(request, index));
        }
        if (!request.runtime().isEmpty()) {
            return ofRuntime(FunctionRuntime.parse(request.runtime()), request, index);
        }
        if (!request.isLayer() && Files.exists(path.resolve("bootstrap"))) {
            return GoRecipe.of(request, index);
        }
        for (final FunctionRuntime runtime : DETECTED) {
            final Optional<BuildRecipe> recipe =
                    isWrittenIn(runtime, request, index)
                            ? ofRuntime(runtime, request, index)
                            : Optional.empty();
            if (recipe.isPresent()) {
                return recipe;
            }
        }
        return Optional.empty();
    }

    /** A Python project may have a {@code package.json} for its tools, and the other way round. */
    private static boolean isWrittenIn(
            final FunctionRuntime runtime, final BuildRequest request, final SourceIndex index)
            throws IOException {
        if (request.isLayer() || !Files.isDirectory(request.path())) {
            return true;
        }
        final String sources =
                switch (runtime) {
                    case NODE -> "(src/)?[^/]+\\.[cm]?[jt]sx?";
                    case PYTHON -> ".*\\.py";
                    case GO -> ".*\\.go";
                    default -> ".*";
                };
        return index.filesIn(request.path()).keySet().stream()
                .anyMatch(name -> name.matches(sources));
    }

    private static Optional<BuildRecipe> ofRuntime(
            final FunctionRuntime runtime, final BuildRequest request, final SourceIndex index)
            throws IOException {
        final boolean isDirectory = Files.isDirectory(request.path());
        return switch (runtime) {
            case JAVA, HANDLER -> JavaRecipe.of(request, index);
            case NODE -> {
                final Optional<BuildRecipe> compiled = EsbuildRecipe.of(request, index);
                yield compiled.isPresent() || !isDirectory
                        ? compiled
                        : NodeRecipe.of(request, index);
            }
            case PYTHON -> isDirectory ? PythonRecipe.of(request, index) : Optional.empty();
            case PROVIDED, GO -> {
                if (!isDirectory || request.isLayer()) {
                    yield Optional.empty();
                }
                yield MakeRecipe.isImplied(request)
                        ? Optional.of(new MakeRecipe(request, index))
                        : GoRecipe.of(request, index);
            }
            case RUBY, IMAGE -> Optional.empty();
        };
    }

    /** Refuses a list of packages that no build could read. */
    static void checkSyntax(final BuildRequest request, final SourceIndex index)
            throws IOException {
        final Path path = request.path();
        final String malformed =
                " has a syntax error, so its packages cannot be installed: correct it";
        final Path node = path.resolve(NodeProject.MANIFEST);
        if (request.runtime().matches("(node.*)?")
                && Files.isReadable(node)
                && index.manifestOf(path).isEmpty()
                && SourceIndex.text(node).contains("dependencies")) {
            throw new BuildFailure(node + malformed);
        }
        final Path python = path.resolve(Requirements.PROJECT_FILE);
        if (request.runtime().matches("(python.*)?")
                && !Files.exists(path.resolve(Requirements.LIST))) {
            if (Files.isReadable(python) && Requirements.in(path, Requirements.LIST).isEmpty()) {
                throw new BuildFailure(python + malformed);
            }
            if (Requirements.tomlOf(path.resolve("Pipfile")).isMissingNode()) {
                throw new BuildFailure(path.resolve("Pipfile") + malformed);
            }
        }
    }

    /** Returns a warning about a list of packages that is for another tool. */
    static Optional<String> ignoredListOf(final BuildRequest request) throws IOException {
        final Path path = request.path();
        for (final Unread one : UNREAD) {
            final Path file = path.resolve(one.file);
            if (request.runtime().startsWith(one.runtime)
                    && !Files.exists(path.resolve(one.unless))
                    && Files.isReadable(file)
                    && Pattern.compile(one.sign).matcher(SourceIndex.text(file)).find()) {
                return Optional.of(
                        "Berth does not read the packages in %s: make %s from it"
                                .formatted(file, one.unless));
            }
        }
        return Optional.empty();
    }
}
