package io.berth.build;

import io.berth.code.RuntimeLabels;
import io.berth.packaging.Archive;
import io.berth.templates.SourceTimes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Compiles a Go program into a static executable. */
final class GoRecipe extends BuildRecipe {
    private static final Pattern MAIN = Pattern.compile("(?m)^package\\s+main\\b");

    private final String executable;
    private final Path program;
    private final Path module;

    private GoRecipe(
            final BuildRequest request,
            final SourceIndex index,
            final String executable,
            final Path program,
            final Path module) {
        super(request, index);
        this.executable = executable;
        this.program = program;
        this.module = module;
    }

    static Optional<BuildRecipe> of(final BuildRequest request, final SourceIndex index)
            throws IOException {
        final String handler = request.handler().replaceFirst("^\\./", "");
        final String executable =
                request.runtime().startsWith("go") && !handler.isEmpty()
                        ? handler
                        : Archive.BOOTSTRAP;
        final String name = handler.substring(handler.lastIndexOf('/') + 1);
        final List<String> places =
                new ArrayList<>(
                        List.of(
                                handler.replaceFirst("[^/]*\\.go$", ""),
                                name,
                                "cmd/" + name,
                                "functions/" + name,
                                "src/" + name));
        // SAM builds the directory that it is given. The functions of a Serverless file share one.
        places.add(request.selection() == null || name.isEmpty() ? 1 : places.size(), "");
        for (final String place : places) {
            final Path program = request.path().resolve(place).normalize();
            final Optional<Path> module =
                    SourceIndex.upwards(program).stream()
                            .filter(up -> Files.isRegularFile(up.resolve("go.mod")))
                            .findFirst();
            if (module.isPresent() && hasMain(program, index)) {
                final GoRecipe recipe =
                        new GoRecipe(request, index, executable, program, module.get());
                final Path built = request.path().resolve(executable);
                return isSource(built)
                                || !Files.isRegularFile(built)
                                || isElf(built) && (recipe.isOutdated(built) || !index.keeps(built))
                        ? Optional.of(recipe)
                        : Optional.empty();
            }
        }
        return Optional.empty();
    }

    /** A package can embed any file in or below its directory. */
    private boolean isOutdated(final Path built) throws IOException {
        final List<Path> modules = new ArrayList<>();
        final List<Path> embedding = new ArrayList<>();
        final Set<Path> packages = new HashSet<>();
        for (final Path file : index.inputsOf(this)) {
            if (file.endsWith("go.mod")) {
                modules.add(file.getParent());
            } else if (isSource(file)) {
                final String text = SourceIndex.text(file);
                if (text.contains("//go:embed")) {
                    embedding.add(file.getParent().toRealPath());
                }
                // The directory of another program changes whenever that one is built.
                if (file.toString().endsWith(".go")
                        && (file.getParent().equals(program) || !MAIN.matcher(text).find())) {
                    packages.add(file.getParent().toRealPath());
                }
            }
        }
        final Predicate<Path> isRead =
                path ->
                        isSource(path)
                                || packages.contains(path)
                                || embedding.stream().anyMatch(path::startsWith)
                                        && (Files.isDirectory(path) || !Files.isExecutable(path));
        return modules.stream().anyMatch(one -> SourceTimes.isOutdated(built, one, isRead));
    }

    /** A {@code bootstrap} that is a script is the project's own, and no result of Go. */
    private static boolean isElf(final Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return in.read() == 0x7f;
        }
    }

    private static boolean isSource(final Path file) {
        return file.toString().matches("(?s).*((?<!_test)\\.go|/go\\.(mod|sum))");
    }

    private static boolean hasMain(final Path directory, final SourceIndex index)
            throws IOException {
        for (final Path file : index.filesIn(directory).values()) {
            if (file.getParent().equals(directory)
                    && isSource(file)
                    && MAIN.matcher(SourceIndex.text(file)).find()) {
                return true;
            }
        }
        return false;
    }

    @Override
    String tool() {
        return "Go";
    }

    @Override
    void check(final Tools tools) {
        tools.require("go", "install Go");
    }

    @Override
    Path directory() {
        return program;
    }

    @Override
    List<Path> roots() {
        return List.of(
                module,
                SourceIndex.upwards(module).stream()
                        .map(up -> up.resolve("go.work"))
                        .filter(Files::exists)
                        .findFirst()
                        .orElse(module));
    }

    @Override
    boolean hasReferences(final String fileName) {
        return fileName.matches("go\\.(mod|work)");
    }

    @Override
    List<Object> settings() {
        return List.of(executable, request.path().relativize(program), request.architecture());
    }

    @Override
    String need() {
        return "the executable '%s' is missing or may be outdated".formatted(executable);
    }

    @Override
    Product run(final BuildWorkspace workspace) throws IOException {
        final Path output = workspace.emptied("output").resolve("program");
        workspace.run(
                workspace.copyOf(program),
                Map.of(
                        "GOOS",
                        "linux",
                        "GOARCH",
                        request.architecture().equals(RuntimeLabels.ARM) ? "arm64" : "amd64",
                        "CGO_ENABLED",
                        workspace.tools.environment().getOrDefault("CGO_ENABLED", "0")),
                List.of(
                        workspace.tools.require("go", ""),
                        "build",
                        "-trimpath",
                        "-o",
                        output.toString(),
                        "."));
        return new Product()
                .add("", workspace.copiesOf(index.named(request, request.path())))
                .add("", Map.of(executable, output));
    }
}
