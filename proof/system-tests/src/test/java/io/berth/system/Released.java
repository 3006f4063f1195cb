package io.berth.system;

import io.berth.ops.local.LocalClusterContext;
import io.berth.placement.state.FeatureLevel;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipInputStream;
import org.tukaani.xz.XZInputStream;

/**
 * A released version and its fixtures. The fixtures were produced by the release's own code and
 * never change. They are in {@code src/test/resources/released/COMMIT} of these modules:
 *
 * <ul>
 *   <li>{@code sbe-schemas} has the three schemas.
 *   <li>{@code cluster-node} has {@code commands.txt.gz}, the decisions of simulated cells, and
 *       {@code cell.zip}, the log and snapshots of a real one.
 *   <li>Since 0.3, {@code event-store} has {@code store.txt.gz}, a log with its digests and rows,
 *       and {@code worker} has {@code usage.cbor}, a report that was not sent.
 *   <li>This module has the jars of the services and clients; {@code cluster.zip}, a stopped local
 *       cluster with its code and its keys, which were made for it alone; {@code backup.zip}, a
 *       backup of that cluster; and the lists {@code api.txt}, {@code routes.txt}, {@code
 *       metrics.txt}, {@code commands.txt} and {@code settings.txt}. Version 0.1 has only the jars
 *       and {@code api.txt}. Since 0.4, the cluster requires TLS and has a master key, a secret and
 *       an image. Its folder {@code issued} has the access keys and the token that it has printed.
 *       Since 0.5, it has a drained server, a stored jar, a function that isolates tenants and a
 *       public URL.
 * </ul>
 *
 * <p>To add a release:
 *
 * <ol>
 *   <li>Clone its commit elsewhere, and build it there with {@code ops-scripts/berth --version}.
 *   <li>Copy the previous {@code routes.txt} into the new folder of this module, and add a line
 *       with the server, method and path of each new route. Add new public types outside {@code
 *       io.berth.client} to {@link ApiSurface}. If the release has new features, let {@code
 *       config/record-release}, {@code StoreRecorder} and the seeds of {@code ReleaseRecorder} use
 *       them. Add the services' new modules to the script. Whatever can expire must be recorded
 *       either expired or valid for a century, so that no test changes with the date.
 *   <li>Run {@code config/record-release CLONE COMMIT}, which fills the folders.
 *   <li>Add a line to {@code config/test-resources/releases.csv}. Every test that compares with a
 *       release takes its cases from that file.
 * </ol>
 *
 * @param name the version, such as {@code 0.2}.
 * @param commit the name of its folders.
 * @param level the newest feature level that it knows, at which its new cells start.
 */
record Released(String name, String commit, int level) {
    /** Returns all releases, the oldest first. */
    static List<Released> all() {
        return linesOf(resource("/releases.csv")).stream()
                .map(line -> line.split(",\\s*"))
                .map(words -> new Released(words[0], words[1], Integer.parseInt(words[2])))
                .toList();
    }

    /** Returns the releases that have every fixture. */
    static List<Released> afterFirst() {
        return all().stream().skip(1).toList();
    }

    /** Returns the releases whose programs work beside this version's. */
    static List<Released> peers() {
        return all().stream().filter(one -> one.level >= FeatureLevel.OLDEST_SERVED).toList();
    }

    /** Returns the releases whose programs are refused, and whose stored data still opens. */
    static List<Released> refused() {
        return all().stream().filter(one -> one.level < FeatureLevel.OLDEST_SERVED).toList();
    }

    /** Returns the feature level at which this version serves the release's data. */
    int servedLevel() {
        return Math.max(level, FeatureLevel.OLDEST_SERVED);
    }

    static Released newest() {
        return all().get(all().size() - 1);
    }

    static Released ofCommit(final String commit) {
        return all().stream().filter(one -> one.commit.equals(commit)).findFirst().orElseThrow();
    }

    /** Returns whether the release has an event store, layers and applications. */
    boolean hasEventStore() {
        return level >= 3;
    }

    /** Returns whether the release has a master key, TLS, secrets, tokens and images. */
    boolean hasMasterKey() {
        return level >= 4;
    }

    /** Returns whether the release has attached servers, stored jars and tenant IDs. */
    boolean hasServers() {
        return level >= 5;
    }

    /** Has the nodes of a cluster run this release, until {@link ReleasedProcess#update}. */
    LocalClusterContext runNodes(final LocalClusterContext context) {
        return context.nodeMain(ReleasedProcess.class.getName()).nodeJvmOption(jvmOption());
    }

    /** Has the workers of a cluster run this release, until {@link ReleasedProcess#update}. */
    LocalClusterContext runWorkers(final LocalClusterContext context) {
        return context.workerMain(ReleasedProcess.class.getName()).workerJvmOption(jvmOption());
    }

    /** Has every process of a cluster run this release, until {@link ReleasedProcess#update}. */
    LocalClusterContext runAll(final LocalClusterContext context) {
        return context.everyMain(ReleasedProcess.class.getName(), jvmOption());
    }

    private String jvmOption() {
        return "-D" + ReleasedProcess.COMMIT + "=" + commit;
    }

    /** Returns the lines of one of the lists, without comments. */
    List<String> lines(final String file) {
        return linesOf(folder().resolve(file));
    }

    /** Returns the lines of one of the lists that are not among the given ones. */
    List<String> missing(final String file, final Collection<String> current) {
        return lines(file).stream().filter(line -> !current.contains(line)).toList();
    }

    void unzip(final String file, final Path directory) throws IOException {
        unzip(folder().resolve(file), directory);
    }

    static void unzip(final Path file, final Path directory) throws IOException {
        try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(file))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                final Path target = directory.resolve(entry.getName());
                Files.createDirectories(target.getParent());
                Files.copy(zip, target);
            }
        }
    }

    /**
     * Returns a loader of the release's classes, the test classes, and its own copies of today's
     * libraries. It sees no product class of this version.
     *
     * @param directory where the jars are unpacked; the caller deletes it.
     */
    URLClassLoader load(final Path directory) throws IOException {
        final List<URL> classes = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(folder(), "*.jar.{gz,xz}")) {
            for (final Path file : files) {
                classes.add(unpackJar(file, directory).toUri().toURL());
            }
        }
        classes.add(Released.class.getProtectionDomain().getCodeSource().getLocation());
        final String classPath =
                System.getProperty(
                        "surefire.test.class.path", System.getProperty("java.class.path"));
        for (final String entry : classPath.split(File.pathSeparator)) {
            if (isLibrary(entry)) {
                classes.add(Path.of(entry).toUri().toURL());
            }
        }
        return new URLClassLoader(
                classes.toArray(new URL[0]), ClassLoader.getPlatformClassLoader());
    }

    private Path unpackJar(final Path file, final Path directory) throws IOException {
        final Path jar = directory.resolve(commit + "-" + file.getFileName() + ".jar");
        if (!Files.exists(jar)) {
            // Moved into place, since a process and the test may unpack into one directory.
            final Path partial = Files.createTempFile(directory, "released-", ".partial");
            try (InputStream packed = Files.newInputStream(file);
                    InputStream in =
                            file.toString().endsWith(".xz")
                                    ? new XZInputStream(packed)
                                    : new GZIPInputStream(packed)) {
                Files.copy(in, partial, StandardCopyOption.REPLACE_EXISTING);
            }
            Files.move(partial, jar, StandardCopyOption.ATOMIC_MOVE);
        }
        return jar;
    }

    private static boolean isLibrary(final String classPathEntry) throws IOException {
        if (!classPathEntry.endsWith(".jar")) {
            return false;
        }
        try (ZipFile jar = new ZipFile(classPathEntry)) {
            return jar.getEntry("io/berth/") == null;
        }
    }

    private Path folder() {
        return resource("/released/" + commit);
    }

    static Path resource(final String name) {
        try {
            return Path.of(Objects.requireNonNull(Released.class.getResource(name), name).toURI());
        } catch (final URISyntaxException ex) {
            throw new IllegalStateException(ex);
        }
    }

    private static List<String> linesOf(final Path file) {
        try {
            return Files.readAllLines(file).stream().filter(line -> !line.startsWith("#")).toList();
        } catch (final IOException ex) {
            throw new UncheckedIOException(ex);
        }
    }

    @Override
    public String toString() {
        return name;
    }
}
