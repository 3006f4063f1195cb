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
 * A worker's settings for running functions as processes.
 *
 * @param directory the worker's private directory for code, bootstraps and launcher state.
 * @param cacheBytes the size limit of the code cache.
 * @param programs the offered runtimes, each with its candidate executables in order.
 */
public record ProcessSettings(
        Path directory,
        long cacheBytes,
        Map<FunctionRuntime, List<Path>> programs,
        IsolationSettings isolation) {
    /** The configuration key of {@link #directory}. */
    public static final String DIRECTORY = "berth.worker.sandbox.dir";

    private static final String AUTO = "auto";
    private static final String OFF = "off";

    /** Reads the settings. No interpreter is executed until a function needs it. */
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

    /** Returns all executables with this name on PATH. */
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
                // Skip a PATH entry that the current locale cannot encode.
            }
        }
        return found;
    }

    private static boolean isProgram(final Path file) {
        return Files.isExecutable(file) && !Files.isDirectory(file);
    }

    /**
     * Adds the labels of the offered runtimes to the given ones, up to the label limit.
     *
     * @param warnings receives a warning for each label that does not fit.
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
                        "berth.worker.labels has reached the limit: cannot add "
                                + runtime.label()
                                + ", so functions of that runtime do not run here");
            }
        }
        return all;
    }

    /** Creates the directory with owner-only access, as it holds functions' environments. */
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
