package io.berth.build;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.berth.packaging.Archive;
import io.berth.storage.Sha256;
import io.berth.templates.BuildSettings;
import io.berth.testing.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** A project in a temporary directory, whose builds find only the tools that a test offers. */
final class Project implements BuildProgress {
    /** The programs that the tools themselves call. */
    private static final List<String> BASICS =
            List.of(
                    "sh",
                    "bash",
                    "env",
                    "dirname",
                    "basename",
                    "uname",
                    "sed",
                    "tr",
                    "ls",
                    "expr",
                    "cat",
                    "cp",
                    "readlink",
                    "xargs",
                    "which",
                    "grep",
                    "cut",
                    "sleep",
                    "mkdir");

    final Path root;
    final Path cache;
    final Map<String, String> environment = new HashMap<>();
    final List<String> said = new ArrayList<>();
    final List<String> warnings = new ArrayList<>();
    Set<String> layerFiles = Set.of();
    String architecture = Builder.ownArchitecture();
    boolean hasUnknownLayers;
    boolean isForced;

    private final Path scratch;
    private final Path programs;
    private final Tools host;

    Project(final Path scratch) throws IOException {
        this.scratch = scratch;
        root = Files.createDirectories(scratch.resolve("my project/.git")).getParent();
        cache = scratch.resolve("cache");
        programs = Files.createDirectories(scratch.resolve("bin"));
        final Path installed = Path.of("../../node_modules/.bin").toAbsolutePath().normalize();
        host = new Tools(Map.of("PATH", installed + ":/usr/bin:" + System.getenv("PATH")), this);
        environment.putAll(
                Map.of(
                        "PATH", programs.toString(),
                        "HOME", Files.createDirectories(scratch.resolve("home")).toString(),
                        "PIP_NO_INDEX", "1",
                        "GOPROXY", "off",
                        "GOTOOLCHAIN", "local"));
        offer(BASICS.toArray(String[]::new));
    }

    /** Puts programs on the builds' PATH, and skips the test if one is not installed. */
    Project offer(final String... names) throws IOException {
        for (final String name : names) {
            final Optional<Path> found = host.find(name);
            assumeTrue(found.isPresent(), name + " is not installed");
            final String script = "#!/bin/sh\nexec '" + found.get().toRealPath() + "' \"$@\"\n";
            Files.writeString(programs.resolve(name), script).toFile().setExecutable(true);
        }
        return this;
    }

    Path write(final String name, final String text) throws IOException {
        final Path file = root.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, text);
    }

    /** {@code file} is the handler's file. The handler is its function {@code handler}. */
    BuildRequest request(
            final String path,
            final String runtime,
            final String file,
            final BuildSettings settings) {
        return new BuildRequest(
                root.resolve(path),
                runtime,
                file == null ? null : file.replaceFirst("\\.\\w+$", ".handler"),
                file == null ? List.of() : List.of(file),
                settings,
                null,
                layerFiles,
                hasUnknownLayers,
                architecture);
    }

    BuildRequest request(final String path, final String runtime, final String file) {
        return request(path, runtime, file, BuildSettings.INFERRED);
    }

    static BuildSettings method(final String method) {
        return new BuildSettings(method, "Fn", BuildSettings.Bundling.OWN_CODE, Map.of());
    }

    /** Each call stands for a new command. */
    Optional<Builder.Job> job(final BuildRequest request) throws IOException {
        return new Builder(cache, environment, this, isForced).jobFor(request);
    }

    /** Builds, and checks that no source has changed. */
    Archive build(final BuildRequest request) throws IOException {
        final Map<Path, String> before = state();
        try {
            final Builder.Job job = job(request).orElseThrow();
            final Archive result = job.run();
            warnings.addAll(job.warnings());
            return result;
        } catch (final BuildFailure failure) {
            failure.addSuppressed(new AssertionError(failure.output()));
            throw failure;
        } finally {
            assertEquals(before, state(), "the sources are unchanged");
        }
    }

    private Map<Path, String> state() throws IOException {
        final Map<Path, String> state = new TreeMap<>();
        try (Stream<Path> paths = Files.walk(root)) {
            for (final Path path : paths.toList()) {
                state.put(path, Files.isRegularFile(path) ? Sha256.of(path) : "");
            }
        }
        return state;
    }

    /** Runs a program in the unpacked result, and returns what it prints. */
    String run(final Archive archive, final String... command) throws Exception {
        final Path directory = Files.createTempDirectory(scratch, "run").resolve("task");
        Archive.unpack(archive.file(), directory, any -> {});
        return runIn(directory, command);
    }

    String runIn(final Path directory, final String... command) throws Exception {
        final List<String> words = new ArrayList<>(List.of(command));
        words.set(0, host.find(command[0]).orElse(directory.resolve(command[0])).toString());
        return Program.of("", words)
                .in(directory)
                .environment(variables -> variables.putAll(environment))
                .mergingStreams()
                .ok()
                .strip();
    }

    long builds() {
        return said.stream().filter(line -> line.startsWith("building ")).count();
    }

    @Override
    public void announce(final String line) {
        said.add(line);
    }

    @Override
    public void update(final String line) {
        said.add(line);
    }
}
