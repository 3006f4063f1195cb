package io.berth.worker.runtime;

import io.berth.config.ProcessProperties;
import io.berth.manifest.FunctionRuntime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The interpreters that {@code berth runtimes install} has put on this host. They are looked up at
 * each use, so installing one needs no restart.
 *
 * @param roots directories with a link to each complete installation, named as Lambda names the
 *     runtime. The first that has a version counts.
 */
public record InstalledRuntimes(List<Path> roots) {
    /** The configuration key that replaces the usual roots. */
    public static final String KEY = "berth.worker.installed.runtimes";

    /** The usual root for all users of a host. */
    public static final Path SYSTEM = DefaultLayers.SYSTEM.resolveSibling("runtimes");

    /** The file that marks the top directory of an installation, and describes it in one line. */
    public static final String DESCRIPTION = "berth-runtime.txt";

    /** The npm project in an installation of Node that has version 3 of the AWS SDK. */
    public static final String NODE_SDK = "aws-sdk";

    /** The npm project with version 2, which Lambda had until Node 16. */
    public static final String OLD_NODE_SDK = "aws-sdk-v2";

    /** Java lies deepest, in {@code lib/jvm/jre/bin}. */
    private static final int MAX_DEPTH = 5;

    /** Returns the usual root for the current user. */
    public static Path ofUser() {
        return DefaultLayers.ofUser().resolveSibling("runtimes");
    }

    /** Returns the roots of a worker that does not set {@link #KEY}. */
    public static InstalledRuntimes usual() {
        return new InstalledRuntimes(List.of(ofUser(), SYSTEM));
    }

    static InstalledRuntimes read(final ProcessProperties properties) {
        final String given = properties.text(KEY, Offer.AUTO);
        if (given.equalsIgnoreCase(Offer.AUTO)) {
            return usual();
        }
        if (given.equalsIgnoreCase(Offer.OFF)) {
            return new InstalledRuntimes(List.of());
        }
        final Path root = properties.path(KEY).toAbsolutePath().normalize();
        if (!Files.isDirectory(root)) {
            throw ProcessProperties.bad(KEY, given, "auto, off, or an existing directory");
        }
        return new InstalledRuntimes(List.of(root));
    }

    /** Returns the real directory of each version of the runtime, the newest first. */
    public Map<String, Path> find(final FunctionRuntime runtime) {
        final Map<String, Path> found = new TreeMap<>(HostPrograms.BY_VERSION.reversed());
        for (final Path root : roots) {
            // A home directory may be unknown, and is then a relative path.
            if (!root.isAbsolute() || !Files.isDirectory(root)) {
                continue;
            }
            for (final Path link : HostPrograms.list(root)) {
                final String name = link.getFileName().toString();
                final String version = runtime.versionIn(name);
                if (!version.isEmpty() && name.equals(runtime.nameOf(version))) {
                    follow(link).ifPresent(home -> found.putIfAbsent(version, home));
                }
            }
        }
        return found;
    }

    private static Optional<Path> follow(final Path link) {
        try {
            return Optional.of(link.toRealPath()).filter(InstalledRuntimes::isHome);
        } catch (final IOException removed) {
            return Optional.empty();
        }
    }

    /** Returns the interpreter's executable in an installation. */
    public static Path programIn(final Path home, final FunctionRuntime runtime) {
        return home.resolve("bin").resolve(ManagedRuntime.of(runtime).names().get(0));
    }

    /** Returns the installation to which a program belongs. */
    static Optional<Path> homeOf(final Path program) {
        return Stream.iterate(program.getParent(), above -> above != null, Path::getParent)
                .limit(MAX_DEPTH)
                .filter(InstalledRuntimes::isHome)
                .findFirst();
    }

    private static boolean isHome(final Path directory) {
        return Files.isRegularFile(directory.resolve(DESCRIPTION));
    }
}
