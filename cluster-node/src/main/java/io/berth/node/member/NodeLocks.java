package io.berth.node.member;

import io.berth.code.FileTrees;
import io.berth.storage.PrivateFiles;
import io.berth.transport.DriverDirectory;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.agrona.CloseHelper;

/**
 * Locks a node's data and media driver directories for this process. The operating system releases
 * the locks when the process dies, so a restart directly after SIGKILL works.
 */
public final class NodeLocks implements AutoCloseable {
    static final String LOCK_FILE = "node.lock";

    private final List<FileChannel> channels = new ArrayList<>();
    private DriverDirectory driverDirectory;

    public static NodeLocks acquire(final NodeConfiguration configuration) {
        final NodeLocks locks = ofData(configuration.nodeDir());
        try {
            closeToOthers(configuration.nodeDir());
            final Path aeronParent = configuration.aeronDir().getParent();
            if (aeronParent == null) {
                throw NodeStartException.badConfiguration("berth.aeron.dir must not be the root");
            }
            createDirectory("berth.aeron.dir", aeronParent, "rwxr-xr-x");
            locks.driverDirectory = takeDriverDirectory(configuration.aeronDir());
            return locks;
        } catch (final RuntimeException e) {
            locks.close();
            throw e;
        }
    }

    /**
     * Locks the data directory, so that the node cannot start while a tool works on it.
     *
     * @throws NodeStartException if the node is running or the directory is not writable.
     */
    public static NodeLocks ofData(final Path nodeDir) {
        final NodeLocks locks = new NodeLocks();
        try {
            createDirectory("berth.node.dir", nodeDir, "rwx------");
            locks.lock("berth.node.dir", nodeDir, nodeDir.resolve(LOCK_FILE));
            return locks;
        } catch (final RuntimeException e) {
            locks.close();
            throw e;
        }
    }

    /** Closes a data directory that an operator or an earlier release left open to all users. */
    private static void closeToOthers(final Path nodeDir) {
        try {
            PrivateFiles.closeToOthers(nodeDir);
        } catch (final IOException e) {
            throw NodeStartException.badEnvironment(
                    "other users of this host can read berth.node.dir=%s (%s): run 'chmod o-rwx' on it, or name a directory inside it"
                            .formatted(nodeDir, FileTrees.reason(e)));
        }
    }

    /** Returns the locked driver directory, which {@link #close} releases at the latest. */
    public DriverDirectory driverDirectory() {
        return driverDirectory;
    }

    public static DriverDirectory takeDriverDirectory(final Path directory) {
        try {
            return DriverDirectory.take(
                    "berth.aeron.dir", directory, "another node that is running");
        } catch (final IllegalStateException e) {
            throw NodeStartException.badEnvironment(e.getMessage());
        }
    }

    private static void createDirectory(
            final String key, final Path directory, final String permissions) {
        try {
            PrivateFiles.createDirectory(directory, permissions);
        } catch (final IOException e) {
            throw NodeStartException.badEnvironment(
                    key + "=" + directory + " can't be created: " + FileTrees.reason(e));
        }
    }

    private void lock(final String key, final Path directory, final Path lockFile) {
        try {
            final FileChannel channel =
                    FileChannel.open(lockFile, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            channels.add(channel);
            final FileLock lock = channel.tryLock();
            if (lock == null) {
                throw inUse(key, directory);
            }
        } catch (final OverlappingFileLockException e) {
            throw inUse(key, directory);
        } catch (final IOException e) {
            throw NodeStartException.badEnvironment(
                    key + "=" + directory + " is not writable: " + FileTrees.reason(e));
        }
    }

    private static NodeStartException inUse(final String key, final Path directory) {
        return NodeStartException.badEnvironment(
                key + "=" + directory + " is in use by another node that is running");
    }

    @Override
    public void close() {
        CloseHelper.quietClose(driverDirectory);
        for (final FileChannel channel : channels) {
            try {
                channel.close();
            } catch (final IOException e) {
                // The operating system releases the lock when the process exits.
                continue;
            }
        }
        channels.clear();
    }
}
