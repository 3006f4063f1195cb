package io.berth.ops.local;

import io.berth.authority.MasterKey;
import io.berth.authority.MasterKeyFile;
import io.berth.config.ProcessProperties;
import io.berth.errors.Errors;
import io.berth.errors.UserError;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;

/**
 * The master key of a local cluster. It is created on first need, so that a start is not slowed
 * down.
 */
public final class LocalMasterKey {
    private static final String SETTINGS = "node.properties";

    private LocalMasterKey() {}

    /** Gives every node the key, after creating it if no node has one. Running nodes notice it. */
    public static synchronized void ensure(final LocalCluster cluster) {
        final List<Path> files = files(cluster);
        // The lock keeps two commands from creating different keys. Reading its file would release
        // it.
        try (FileChannel lock =
                FileChannel.open(
                        cluster.node(0).directory().resolve(SETTINGS), StandardOpenOption.WRITE)) {
            lock.lock();
            final Optional<Path> existing = files.stream().filter(Files::exists).findFirst();
            final MasterKey key =
                    existing.isPresent()
                            ? new MasterKeyFile(existing.get()).get()
                            : MasterKey.generate();
            for (final Path file : files) {
                new MasterKeyFile(file).create(key);
            }
        } catch (final IOException ex) {
            throw new UserError("cannot give the nodes a master key: " + Errors.reason(ex), ex);
        }
    }

    /** Gives the key to the nodes that lack it, if any node has one. */
    public static void share(final LocalCluster cluster) {
        if (find(cluster).isPresent()) {
            ensure(cluster);
        }
    }

    /** Returns the file of the first node that has the key. */
    public static Optional<Path> find(final LocalCluster cluster) {
        return files(cluster).stream().filter(Files::exists).findFirst();
    }

    /** Returns the file in which each node looks for the key. */
    public static List<Path> files(final LocalCluster cluster) {
        return cluster.nodes().stream()
                .map(
                        node ->
                                ProcessProperties.load(
                                        node.directory().resolve(SETTINGS),
                                        Map.of(),
                                        new Properties()))
                .map(settings -> settings.pathOrSibling(MasterKeyFile.KEY, MasterKeyFile.NAME))
                .toList();
    }
}
