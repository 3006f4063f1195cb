package io.berth.worker.runtime;

import io.berth.isolation.GuestSpec;
import io.berth.packaging.RuntimeChoice;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/**
 * How a function can start in a spare sandbox.
 *
 * @param extras what the bootstrap must learn of the function besides its environment.
 */
public record SparePlan(SpareKind kind, Map<String, String> extras) {
    /** What the loader, the C library, OpenSSL or Berth's bootstraps read when a process starts. */
    private static final Pattern AT_START =
            Pattern.compile(
                    "(LD|LC|MALLOC|MIMALLOC|GLIBC|OPENSSL|SSL_CERT)_.*"
                            + "|LANG|LANGUAGE|LOCPATH|GCONV_PATH|NLSPATH|TZDIR");

    private static final Pattern NAME = Pattern.compile("[A-Za-z_][A-Za-z0-9_]*");

    /** The output of ldd for each interpreter that has had a function with libraries. */
    private static final Map<Path, String> LINKED = new ConcurrentHashMap<>();

    /** Returns null if the function's own settings act when its process starts. */
    static SparePlan of(
            final SandboxDraft site, final Interpreter interpreter, final GuestSpec guest) {
        final ManagedRuntime runtime = ManagedRuntime.of(site.manifest.runtime());
        if (!site.isIsolated()
                || !site.given(RuntimeChoice.WRAPPER).isBlank()
                || !guest.extensions().isEmpty()) {
            return null;
        }
        final Map<String, String> atStart = new HashMap<>(Map.of("_BERTH_SPARE", "1"));
        atStart.put("TZ", LambdaEnvironment.ZONE);
        for (final Map.Entry<String, String> variable : guest.environment().entrySet()) {
            final String name = variable.getKey();
            final boolean isOwn = site.manifest.environment().containsKey(name);
            if (AT_START.matcher(name).matches() || runtime.readsAtStart(name)) {
                if (isOwn) {
                    return null;
                }
                atStart.put(name, variable.getValue());
            } else if (isOwn && isUnusual(name, variable.getValue())) {
                return null;
            }
        }
        final SpareCommand spare = runtime.spare(site, interpreter, guest.command());
        if (spare == null || hasStartLibrary(site, interpreter)) {
            return null;
        }
        try {
            return new SparePlan(
                    new SpareKind(
                            guest.toSpare(spare.command(), atStart),
                            identify(interpreter.program(), guest.runtime(), site.defaultLayer)),
                    spare.extras());
        } catch (final IOException missing) {
            return null; // The ordinary start reports it.
        }
    }

    /** The launcher refuses most of these, and says why. */
    private static boolean isUnusual(final String name, final String value) {
        return name.startsWith("_BERTH_") || !NAME.matcher(name).matches() || value.contains("\0");
    }

    /**
     * Returns whether the function brings a library that the interpreter could load at its start.
     */
    private static boolean hasStartLibrary(final SandboxDraft site, final Interpreter interpreter) {
        final List<String> libraries = new ArrayList<>();
        addLibraries(site.code, libraries);
        addLibraries(site.code.resolve("lib"), libraries);
        if (site.layers != null) {
            addLibraries(site.layers.resolve("lib"), libraries);
        }
        if (libraries.isEmpty()) {
            return false;
        }
        final String linked = LINKED.computeIfAbsent(interpreter.program(), SparePlan::linkedTo);
        return !linked.contains(" => ")
                || libraries.stream().anyMatch(name -> linked.contains(name + " => "));
    }

    private static void addLibraries(final Path directory, final List<String> libraries) {
        final String[] names = directory.toFile().list();
        for (int i = 0; names != null && i < names.length; i++) {
            if (names[i].startsWith("lib") && names[i].contains(".so")) {
                libraries.add(names[i]);
            }
        }
    }

    private static String linkedTo(final Path program) {
        try {
            return HostPrograms.run("ldd", program.toString());
        } catch (final IOException unknown) {
            return "";
        }
    }

    private static List<Object> identify(final Path... files) throws IOException {
        final List<Object> keys = new ArrayList<>();
        for (final Path file : files) {
            if (file != null) {
                keys.add(Files.readAttributes(file, BasicFileAttributes.class).fileKey());
            }
        }
        return keys;
    }
}
