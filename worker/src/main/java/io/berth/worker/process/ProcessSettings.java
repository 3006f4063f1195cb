package io.berth.worker.process;

import io.berth.code.FunctionRuntime;
import io.berth.config.ProcessProperties;
import io.berth.isolation.IsolationSettings;
import io.berth.wire.LabelText;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * How a worker runs functions in processes.
 *
 * @param directory the worker's alone: code, bootstraps and what its launcher keeps.
 * @param cacheBytes most bytes of code that is kept.
 * @param programs the runtimes that it offers, each with the programs to try for it, in order.
 */
public record ProcessSettings(
        Path directory,
        long cacheBytes,
        Map<FunctionRuntime, List<Path>> programs,
        IsolationSettings isolation) {
    /** The key of {@link #directory}. */
    public static final String DIRECTORY = "berth.worker.sandbox.dir";

    private static final String AUTO = "auto";
    private static final String OFF = "off";

    /** Looks at files only: no program is run before a function needs it. */
    public static ProcessSettings read(
            final ProcessProperties properties, final Path defaultDirectory) {
        final Map<FunctionRuntime, List<Path>> programs = new EnumMap<>(FunctionRuntime.class);
        programs.put(
                FunctionRuntime.PYTHON,
                programs(properties, "berth.worker.runtime.python", onPath("python3")));
        programs.put(
                FunctionRuntime.NODE,
                programs(properties, "berth.worker.runtime.node", onPath("node")));
        programs.put(
                FunctionRuntime.JAVA,
                programs(properties, "berth.worker.runtime.java", List.of(Interpreter.OWN_JAVA)));
        programs.values().removeIf(List::isEmpty);
        final String key = "berth.worker.runtime.provided";
        final String provided = properties.text(key, AUTO);
        if (provided.equalsIgnoreCase(AUTO)) {
            programs.put(FunctionRuntime.PROVIDED, List.of());
        } else if (!provided.equalsIgnoreCase(OFF)) {
            throw ProcessProperties.bad(key, provided, "auto or off");
        }
        return new ProcessSettings(
                Objects.requireNonNullElse(properties.path(DIRECTORY), defaultDirectory)
                        .toAbsolutePath()
                        .normalize(),
                properties.size("berth.worker.code.cache", 2L << 30, 1L << 20, 1L << 40),
                programs,
                IsolationSettings.of(properties));
    }

    private static List<Path> programs(
            final ProcessProperties properties, final String key, final List<Path> found) {
        final String given = properties.text(key, AUTO);
        if (given.equalsIgnoreCase(AUTO)) {
            return found;
        }
        if (given.equalsIgnoreCase(OFF)) {
            return List.of();
        }
        final List<Path> named =
                given.contains("/")
                        ? List.of(properties.path(key).toAbsolutePath())
                        : onPath(given);
        if (named.isEmpty() || !isProgram(named.get(0))) {
            throw ProcessProperties.bad(key, given, "auto, off, or a program of this host");
        }
        return named;
    }

    /** All programs of this name in the directories of PATH. */
    public static List<Path> onPath(final String name) {
        final List<Path> found = new ArrayList<>();
        for (final String directory :
                System.getenv().getOrDefault("PATH", "/usr/bin").split(File.pathSeparator)) {
            try {
                final Path program = Path.of(directory, name);
                if (program.isAbsolute() && isProgram(program)) {
                    found.add(program);
                }
            } catch (final InvalidPathException ignored) {
                // A name that this locale can't spell.
            }
        }
        return found;
    }

    private static boolean isProgram(final Path file) {
        return Files.isExecutable(file) && !Files.isDirectory(file);
    }

    /**
     * These labels with those of the runtimes, as far as a worker can have more.
     *
     * @param warnings hears of each that is left out.
     */
    public String addLabels(final String labels, final Consumer<String> warnings) {
        String all = labels;
        for (final FunctionRuntime runtime : programs.keySet()) {
            if (List.of(all.split(",")).contains(runtime.label())) {
                continue;
            }
            final String more = all.isEmpty() ? runtime.label() : all + "," + runtime.label();
            if (LabelText.isValid(more)) {
                all = more;
            } else {
                warnings.accept(
                        "berth.worker.labels leaves no room for "
                                + runtime.label()
                                + ", so no such function runs here");
            }
        }
        return all;
    }

    /** For its owner alone: it holds the environments of functions. */
    Path makeDirectory() throws IOException {
        try {
            Files.createDirectories(directory.getParent());
            return Files.createDirectories(
                            directory,
                            PosixFilePermissions.asFileAttribute(
                                    PosixFilePermissions.fromString("rwx------")))
                    .toRealPath();
        } catch (final IOException problem) {
            throw new IOException(
                    DIRECTORY + "=" + directory + " can't be created: " + problem, problem);
        }
    }
}
