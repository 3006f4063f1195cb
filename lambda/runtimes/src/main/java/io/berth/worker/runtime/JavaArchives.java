package io.berth.worker.runtime;

import io.berth.isolation.GuestSpec;
import io.berth.isolation.Launcher;
import io.berth.manifest.Layer;
import io.berth.packaging.CodeCache;
import io.berth.worker.jvm.ArchiveMain;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Class-data archives, from which a JVM maps classes that are already parsed and verified. The
 * archive of Lambda's client holds nothing of any tenant, and lies beside the bootstrap. A large
 * function has one of its own, which is a {@link DerivedFile}.
 */
final class JavaArchives {
    /** Links to the JDK's archive until the client's is made, so that commands do not change. */
    private static final String OF_CLIENT = "client.jsa";

    /** Smaller zips do not have enough classes, so no sandbox is started to count them. */
    private static final long MIN_ZIP_BYTES = 3 << 20;

    private static final int CLIENT_MEMORY_MB = 256;
    private static final int FUNCTION_MEMORY_MB = 768;
    private static final int HEAP_MB = 128;

    /** Options of a function that neither choose an archive nor change which classes are loaded. */
    private static final Pattern HARMLESS =
            Pattern.compile("|-XX:[+-]?Tiered\\S+|-X(mx|ms|ss)\\S+");

    /** Prints the archive, or nothing if the JVM made none. Fails only if the JVM was killed. */
    private static final String SCRIPT =
            """
            "$0" -XX:ArchiveClassesAtExit="$TMPDIR/classes.jsa" "$@" >/dev/null 2>&1
            status=$?
            [ $status -lt 128 ] || exit $status
            [ $status -ne 0 ] || [ ! -f "$TMPDIR/classes.jsa" ] || exec cat "$TMPDIR/classes.jsa"
            """;

    private JavaArchives() {}

    /** Returns the JDK's own archive, which the others extend, or null if this JVM has none. */
    private static Path ofJdk(final Interpreter java) {
        final Path archive = java.program().getParent().resolveSibling("lib/server/classes.jsa");
        return JavaRuntime.release(java) >= JavaRuntime.OWN_RELEASE && Files.exists(archive)
                ? archive
                : null;
    }

    /** Prepares a new bootstrap directory. */
    static void prepare(final Interpreter java, final Path bootstrap) throws IOException {
        final Path ofJdk = ofJdk(java);
        if (ofJdk != null) {
            Files.createSymbolicLink(bootstrap.resolve(OF_CLIENT), ofJdk);
        }
    }

    /**
     * Returns the options that select the best archive for a start, if any.
     *
     * @param hasOwnLoader whether the client loads the function, which is not on the class path.
     */
    static List<String> options(
            final SandboxDraft site, final Interpreter java, final boolean hasOwnLoader) {
        if (ofJdk(java) == null || !hasHarmlessOptions(site)) {
            return List.of();
        }
        final String own = hasOwnLoader && isLarge(site) ? findOwn(site, java) : null;
        return List.of(
                own == null ? clientOption(site) : "-XX:SharedArchiveFile=" + own,
                // To move an archive, the JVM would copy all of it into the sandbox's memory.
                "-XX:+UnlockDiagnosticVMOptions",
                "-XX:ArchiveRelocationMode=0",
                // The JVM runs without an archive that does not fit, as after an update of the JDK.
                "-Xlog:cds*=off");
    }

    /** Returns whether a command uses an archive that was made for its function. */
    static boolean usesOwn(final SandboxDraft site, final List<String> command) {
        return command.stream()
                .filter(option -> option.startsWith("-XX:SharedArchiveFile="))
                .anyMatch(option -> !option.equals(clientOption(site)));
    }

    private static String clientOption(final SandboxDraft site) {
        return "-XX:SharedArchiveFile=" + site.runtimeRoot + "/" + OF_CLIENT;
    }

    private static boolean hasHarmlessOptions(final SandboxDraft site) {
        return Stream.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS")
                .flatMap(variable -> Stream.of(site.given(variable).split("\\s+")))
                .allMatch(HARMLESS.asMatchPredicate());
    }

    private static boolean isLarge(final SandboxDraft site) {
        final long ofLayers =
                site.manifest.options().layers().stream().mapToLong(Layer::archiveBytes).sum();
        return site.manifest.archiveBytes() + ofLayers >= MIN_ZIP_BYTES;
    }

    private static String findOwn(final SandboxDraft site, final Interpreter java) {
        final List<String> command = maker(java, site.runtimeRoot);
        command.addAll(List.of(".", "lib"));
        command.addAll(site.inLayers(List.of("java/lib")));
        return site.derived.find(
                new DerivedFile("jsa", command, Map.of("LANG", "C.UTF-8"), FUNCTION_MEMORY_MB));
    }

    /** The JVM uses an archive only if it was made with the same jars under the same paths. */
    private static List<String> maker(final Interpreter java, final String runtimeRoot) {
        final List<String> command =
                new ArrayList<>(List.of("/bin/sh", "-c", SCRIPT, java.program().toString()));
        command.addAll(
                List.of(
                        "-XX:-UsePerfData",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-Xmx" + HEAP_MB + "m"));
        command.addAll(JavaRuntime.clientOptions(java, runtimeRoot));
        command.addAll(List.of("-cp", runtimeRoot + "/*", ArchiveMain.class.getName()));
        return command;
    }

    /**
     * Returns true for only one of the starts that find a bootstrap without the client's archive.
     * That one must call {@link #makeClients}.
     */
    static boolean claimClients(final Launch launch) {
        final Path bootstrap = launch.guest().runtime();
        try {
            return Files.isSymbolicLink(bootstrap.resolve(OF_CLIENT))
                    && partial(bootstrap).toFile().createNewFile();
        } catch (final IOException unwritable) {
            return false;
        }
    }

    private static Path partial(final Path bootstrap) {
        return bootstrap.resolve(OF_CLIENT + ".part");
    }

    /** Makes the client's archive in a sandbox that has no file or variable of any function. */
    static void makeClients(final Launch launch, final Launcher launcher) throws IOException {
        final Interpreter java = launch.interpreter();
        final Path bootstrap = launch.guest().runtime();
        final GuestSpec maker =
                new GuestSpec(
                        maker(java, launcher.runtimePath(bootstrap)),
                        Map.of("LANG", "C.UTF-8"),
                        bootstrap,
                        java.needs(),
                        CLIENT_MEMORY_MB,
                        CodeCompiler.FUNCTION,
                        CodeCompiler.FUNCTION,
                        null,
                        GuestSpec.DEFAULT_TMP_MB,
                        List.of(),
                        bootstrap,
                        null);
        final CodeCache.Content archive = CompilerOutput.of(launcher, maker);
        final Path partial = partial(bootstrap);
        try (OutputStream file = Files.newOutputStream(partial)) {
            archive.writeTo(file);
        }
        if (Files.size(partial) > 0) {
            Files.setPosixFilePermissions(partial, PosixFilePermissions.fromString("rw-r--r--"));
            Files.move(partial, bootstrap.resolve(OF_CLIENT), StandardCopyOption.ATOMIC_MOVE);
        }
    }
}
