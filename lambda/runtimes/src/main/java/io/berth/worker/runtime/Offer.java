package io.berth.worker.runtime;

import io.berth.config.ProcessProperties;
import io.berth.manifest.FunctionRuntime;
import io.berth.programs.Subprocess;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The programs that a worker offers for one runtime.
 *
 * @param defaults the candidates, in order, for a function whose version is not among the others.
 * @param versions the candidates for each version: the default's version, then the newest first.
 * @param installed the programs of {@link InstalledRuntimes}, by version. Each takes the place of
 *     the host's own interpreter of that version.
 */
public record Offer(
        List<Path> defaults, Map<String, List<Path>> versions, Map<String, Path> installed) {
    static final String AUTO = "auto";
    static final String OFF = "off";

    /** Creates an offer of the host's own programs. */
    public Offer(final List<Path> defaults, final Map<String, List<Path>> versions) {
        this(defaults, versions, Map.of());
    }

    /** Returns whether the value of a runtime's key lets the worker look for interpreters. */
    static boolean searches(final String given) {
        return Stream.of(given.split("\\s*,\\s*")).anyMatch(AUTO::equalsIgnoreCase);
    }

    /**
     * Adds installations, whose versions follow the default's.
     *
     * @param host the host's own programs, or null if it has none.
     * @param homes the result of {@link InstalledRuntimes#find}.
     */
    static Offer merge(
            final FunctionRuntime runtime, final Offer host, final Map<String, Path> homes) {
        if (homes.isEmpty()) {
            return host;
        }
        final Map<String, List<Path>> own = host == null ? Map.of() : host.versions;
        final Map<String, List<Path>> versions = new LinkedHashMap<>();
        final Map<String, Path> installed = new LinkedHashMap<>();
        own.keySet().stream().limit(1).forEach(first -> versions.put(first, own.get(first)));
        homes.forEach(
                (version, home) -> {
                    installed.put(version, InstalledRuntimes.programIn(home, runtime));
                    versions.put(version, List.of(installed.get(version)));
                });
        own.forEach(versions::putIfAbsent);
        return new Offer(
                host == null ? versions.values().iterator().next() : host.defaults,
                versions,
                installed);
    }

    /**
     * Returns the version on which to run a function that names this one, or an empty text for the
     * default. One that is too old for the bootstrap gets the nearest, if that is installed.
     */
    String choose(final FunctionRuntime runtime, final String asked) {
        if (versions.containsKey(asked)) {
            return asked;
        }
        final String nearest = runtime.nearestSupported(asked);
        return installed.containsKey(nearest) ? nearest : "";
    }

    /**
     * Reads a key that is {@code off}, or a list of programs and {@code auto}. Null means none.
     *
     * @param canRun whether sandboxes can run a program of the host. Others are left out.
     */
    static Offer read(
            final FunctionRuntime runtime,
            final ProcessProperties properties,
            final String key,
            final Predicate<Path> canRun) {
        final String given = properties.text(key, AUTO);
        if (given.equalsIgnoreCase(OFF)) {
            return null;
        }
        // The whole value comes first, because a path may contain a comma.
        if (given.contains("/") && Subprocess.isProgram(properties.path(key))) {
            final List<Path> only =
                    Stream.of(properties.path(key).toAbsolutePath()).filter(canRun).toList();
            return of(runtime, only, only);
        }
        final ManagedRuntime managed = ManagedRuntime.of(runtime);
        List<Path> defaults = List.of();
        final List<Path> all = new ArrayList<>();
        for (final String entry : given.split("\\s*,\\s*")) {
            final boolean isAuto = entry.equalsIgnoreCase(AUTO);
            final List<Path> named = isAuto ? managed.defaults() : named(entry);
            if (!isAuto && named.isEmpty()) {
                throw ProcessProperties.bad(
                        key,
                        given,
                        "auto, off, or a program of this host; several are separated by commas"
                                + (entry.equals(given) ? "" : ", and '" + entry + "' is none"));
            }
            defaults = defaults.isEmpty() ? named.stream().filter(canRun).toList() : defaults;
            all.addAll(isAuto ? named : named.subList(0, 1));
            all.addAll(isAuto ? managed.discover() : List.of());
        }
        return of(runtime, defaults, all.stream().filter(canRun).toList());
    }

    private static List<Path> named(final String entry) {
        try {
            if (!entry.contains("/")) {
                return HostPrograms.onPath(entry);
            }
            final Path path =
                    entry.startsWith("~/")
                            ? Path.of(System.getProperty("user.home"), entry.substring(2))
                            : Path.of(entry).toAbsolutePath();
            return Subprocess.isProgram(path) ? List.of(path) : List.of();
        } catch (final InvalidPathException invalid) {
            return List.of();
        }
    }

    private static Offer of(
            final FunctionRuntime runtime, final List<Path> defaults, final List<Path> all) {
        final Map<String, List<Path>> newestFirst =
                new TreeMap<>(HostPrograms.BY_VERSION.reversed());
        final Map<String, List<Path>> versions = new LinkedHashMap<>();
        for (final Path program : all.stream().distinct().toList()) {
            final String version = versionOf(runtime, program);
            if (!version.isEmpty() && runtime.nearestSupported(version).equals(version)) {
                newestFirst.computeIfAbsent(version, none -> new ArrayList<>()).add(program);
                if (versions.isEmpty() && defaults.contains(program)) {
                    versions.put(version, newestFirst.get(version));
                }
            }
        }
        versions.putAll(newestFirst);
        if (!defaults.isEmpty()) {
            return new Offer(defaults, versions);
        }
        // A service's PATH often lacks a version manager's directories.
        return versions.isEmpty() ? null : new Offer(versions.values().iterator().next(), versions);
    }

    /** Returns an empty text for a shim of an unknown version, which is too slow to ask. */
    private static String versionOf(final FunctionRuntime runtime, final Path program) {
        try {
            final Path real = program.toRealPath();
            if (HostPrograms.head(real, 2).equals("#!")) {
                return runtime.versionIn(real.getFileName().toString());
            }
            final String version = runtime.versionIn(ManagedRuntime.of(runtime).readVersion(real));
            return version.isEmpty()
                    ? runtime.versionIn(HostPrograms.run(real.toString(), "--version"))
                    : version;
        } catch (final IOException unreadable) {
            return "";
        }
    }

    /**
     * Returns an interpreter of this version if one works, and otherwise the default. The default
     * is preferred to the host's others of its version, as it may have packages that they lack.
     */
    public Interpreter find(final FunctionRuntime runtime, final String version)
            throws IOException {
        if (installed.containsKey(version)) {
            return Interpreter.find(runtime, List.of(installed.get(version)));
        }
        final Interpreter own = findOwn(runtime, version);
        final Path replacement = installed.get(own.version());
        return replacement == null || runtime == FunctionRuntime.HANDLER
                ? own
                : Interpreter.find(runtime, List.of(replacement));
    }

    private Interpreter findOwn(final FunctionRuntime runtime, final String version)
            throws IOException {
        Interpreter usual = null;
        IOException problem = null;
        try {
            usual = Interpreter.find(runtime, defaults);
            if (usual.version().equals(version)) {
                return usual;
            }
        } catch (final IOException broken) {
            problem = broken;
        }
        for (final Path program : versions.getOrDefault(version, List.of())) {
            try {
                final Interpreter other = Interpreter.find(runtime, List.of(program));
                if (other.version().equals(version)) {
                    return other;
                }
            } catch (final IOException ignored) {
                // The function's start names the missing version, and 'berth doctor' the cause.
            }
        }
        if (usual == null) {
            throw problem;
        }
        return usual;
    }
}
