package io.berth.transport;

import io.aeron.CommonContext;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.agrona.CloseHelper;

/**
 * A media driver's directory, locked by one process. A driver empties its directory at start and
 * exit, so a directory with other files is refused, and only driver files are deleted.
 *
 * <p>The lock is on the sibling file {@code <directory>.lock}. The operating system releases it
 * when the owner dies, even in another container. The file also distinguishes Berth's leftover
 * directories from those of other programs.
 */
public final class DriverDirectory implements AutoCloseable {
    private static final String LOCK = ".lock";

    /** The name prefix of the directories that Berth creates. */
    private static final String OURS = "berth-";

    /** How long to wait for a lock, which another process's clean-up may hold briefly. */
    private static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(1);

    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(10);

    /**
     * The prefix of system properties that record this process's lock files. A held file must not
     * be reopened, as closing any handle releases the lock. A static field would not do, because a
     * function may load these classes a second time.
     */
    private static final String HELD = "io.berth.transport.lock:";

    private final Path directory;
    private final Path lockFile;
    private final FileChannel channel;
    private MediaDriver driver;

    private DriverDirectory(
            final Path directory, final Path lockFile, final FileChannel lockChannel) {
        this.directory = directory;
        this.lockFile = lockFile;
        channel = lockChannel;
    }

    /**
     * Throws IllegalArgumentException if the directory contains persistent data, even by a link.
     *
     * @param key the name of the directory's setting.
     * @param lasting the persistent paths, by the names of their settings.
     */
    public static void requireApart(
            final String key, final Path directory, final Map<String, Path> lasting) {
        lasting.forEach(
                (lastingKey, path) -> {
                    if (holds(directory, path)) {
                        throw new IllegalArgumentException(
                                key
                                        + "="
                                        + directory
                                        + " is not allowed: "
                                        + lastingKey
                                        + "="
                                        + path
                                        + " is in it, and a media driver deletes the contents of its directory; use a"
                                        + " dedicated directory");
                    }
                });
    }

    /** Resolves a symbolic link, which the driver would otherwise replace with a directory. */
    public static Path resolve(final Path directory) {
        return Files.isSymbolicLink(directory) ? real(directory) : directory;
    }

    /**
     * Locks a new, uniquely named directory in shared memory, after deleting abandoned ones. The
     * name must start with {@value #OURS}.
     */
    public static DriverDirectory takeNew(final String name) {
        clearAbandoned();
        return take(
                "shared memory",
                sharedMemory().resolve(name + UUID.randomUUID()),
                "another process");
    }

    /** Deletes the driver directories that dead Berth processes left in shared memory. */
    public static void clearAbandoned() {
        clearAbandoned(sharedMemory());
    }

    /** Returns the parent of Aeron's default driver directory. */
    public static Path sharedMemory() {
        return Path.of(CommonContext.AERON_DIR_PROP_DEFAULT).toAbsolutePath().getParent();
    }

    /** Deletes the abandoned driver directories under {@code memory}. */
    static void clearAbandoned(final Path memory) {
        try (DirectoryStream<Path> locks = Files.newDirectoryStream(memory, OURS + "*" + LOCK)) {
            for (final Path lockFile : locks) {
                clearIfAbandoned(lockFile);
            }
        } catch (final IOException | DirectoryIteratorException ex) {
            return; // the clean-up is best effort
        }
    }

    /** Deletes the driver files in this directory if the Berth process that owned it is dead. */
    public static void clear(final Path directory) {
        clearIfAbandoned(lockFile(directory.toAbsolutePath()));
    }

    private static Path lockFile(final Path directory) {
        return directory.resolveSibling(directory.getFileName() + LOCK);
    }

    private static void clearIfAbandoned(final Path lockFile) {
        try {
            final FileChannel channel = tryLock(lockFile, false);
            if (channel != null) {
                final String name = lockFile.getFileName().toString();
                final Path directory =
                        lockFile.resolveSibling(name.substring(0, name.length() - LOCK.length()));
                new DriverDirectory(directory, lockFile, channel).close();
            }
        } catch (final IOException ex) {
            return; // the lock file belongs to another user
        }
    }

    /**
     * Starts a shared-thread or invoker-mode driver, which is closed with this directory.
     *
     * @param streamsLength the bytes that the driver's essential streams need.
     * @throws DriverStartException if shared memory is short, which would later crash the JVM.
     */
    public MediaDriver launch(final MediaDriver.Context context, final long streamsLength) {
        final long needed = DriverFiles.length(context) + streamsLength;
        requireSpace(needed);
        try {
            driver =
                    PrivateDriver.launch(
                            context.aeronDirectoryName(directory.toString())
                                    .warnIfDirectoryExists(false)
                                    .sharedThreadFactory(
                                            agent -> {
                                                DriverFiles.freeRoomForErrors(context);
                                                return new Thread(agent);
                                            }));
            if (context.threadingMode() == ThreadingMode.INVOKER) {
                DriverFiles.freeRoomForErrors(context);
            }
            return driver;
        } catch (final InternalError full) {
            throw tooLittleSpace(needed);
        }
    }

    private void requireSpace(final long needed) {
        if (directory.getParent().toFile().getUsableSpace() < needed) {
            throw tooLittleSpace(needed);
        }
    }

    private DriverStartException tooLittleSpace(final long needed) {
        final Path memory = directory.getParent();
        return new DriverStartException(
                memory
                        + " has "
                        + (memory.toFile().getUsableSpace() >> 20)
                        + " MiB free, and "
                        + (needed + (1 << 20) - 1 >> 20)
                        + " MiB are needed");
    }

    /**
     * Locks a directory for a driver, and deletes the files that a dead Berth driver left there.
     *
     * @param key the name of the directory's setting.
     * @param others the likely lock holder for the error message, such as "another worker".
     * @throws DriverStartException if the directory is in use or holds foreign files.
     */
    public static DriverDirectory take(
            final String key, final Path directory, final String others) {
        final Path path = directory.toAbsolutePath();
        final String named = key + "=" + directory;
        if (path.getFileName() == null) {
            throw new DriverStartException(named + " must not be the root");
        }
        final Path lockFile = lockFile(path);
        try {
            requireOwn(named, path, lockFile);
            if (!Files.isDirectory(lockFile.getParent())) {
                Files.createDirectories(
                        lockFile.getParent(), PrivateDriver.mode(lockFile, "rwxr-xr-x"));
            }
            final FileChannel channel = lock(lockFile, PATIENCE_NS);
            if (channel == null) {
                throw new DriverStartException(named + " is in use by " + others);
            }
            final DriverDirectory taken = new DriverDirectory(path, lockFile, channel);
            if (DriverFiles.isDriverAlive(path)) {
                taken.release();
                throw inUseByStranger(named);
            }
            DriverFiles.delete(path);
            return taken;
        } catch (final IOException problem) {
            throw new DriverStartException(named + " can't be locked: " + problem, problem);
        }
    }

    private static void requireOwn(final String named, final Path directory, final Path lockFile)
            throws IOException {
        final Optional<Path> stranger = DriverFiles.firstStranger(directory);
        if (stranger.isPresent()) {
            throw new DriverStartException(
                    named
                            + " holds "
                            + stranger.get()
                            + ", and a media driver deletes the contents of its directory; use a dedicated"
                            + " directory");
        }
        if (DriverFiles.areIn(directory)
                && !Files.exists(lockFile)
                && !DriverFiles.areOfNode(directory)) {
            throw inUseByStranger(named);
        }
    }

    private static DriverStartException inUseByStranger(final String named) {
        return new DriverStartException(
                named
                        + " is the directory of a media driver that Berth did not start; give Berth a"
                        + " dedicated directory, or remove it if nothing uses it");
    }

    /** Returns the locked channel, or null if the lock is still held after {@code patienceNs}. */
    private static FileChannel lock(final Path lockFile, final long patienceNs) throws IOException {
        final long startNs = System.nanoTime();
        while (true) {
            final FileChannel channel = tryLock(lockFile, true);
            if (channel != null || System.nanoTime() - startNs >= patienceNs) {
                return channel;
            }
            LockSupport.parkNanos(RETRY_NS);
        }
    }

    private static FileChannel tryLock(final Path lockFile, final boolean make) throws IOException {
        final Properties held = System.getProperties();
        if (held.putIfAbsent(HELD + lockFile, "") != null) {
            return null;
        }
        FileChannel channel = null;
        FileLock lock = null;
        try {
            if (make) {
                makeFile(lockFile);
            }
            final Object file = identity(lockFile);
            channel = FileChannel.open(lockFile, StandardOpenOption.WRITE);
            lock = channel.tryLock();
            if (lock != null && !file.equals(identity(lockFile))) {
                lock = null; // the previous owner deleted the file after it was opened
            }
        } catch (final OverlappingFileLockException | NoSuchFileException ex) {
            lock = null;
        } finally {
            if (lock == null) {
                CloseHelper.quietClose(channel);
                held.remove(HELD + lockFile);
            }
        }
        return lock == null ? null : channel;
    }

    private static void makeFile(final Path lockFile) throws IOException {
        try {
            Files.createFile(lockFile, PrivateDriver.mode(lockFile, "rw-------"));
        } catch (final FileAlreadyExistsException ex) {
            return;
        }
    }

    private static Object identity(final Path file) throws IOException {
        final Object key = Files.readAttributes(file, BasicFileAttributes.class).fileKey();
        return key == null ? file : key;
    }

    /** Closes the driver, deletes its files and releases the lock. */
    @Override
    public void close() {
        if (channel.isOpen()) {
            CloseHelper.quietClose(driver);
            DriverFiles.delete(directory);
            release();
        }
    }

    private void release() {
        try {
            Files.deleteIfExists(lockFile);
        } catch (final IOException ex) {
            // A leftover unlocked file is harmless.
        } finally {
            CloseHelper.quietClose(channel);
            System.getProperties().remove(HELD + lockFile);
        }
    }

    /** Returns whether the path is in the directory, following links. Neither need exist. */
    private static boolean holds(final Path directory, final Path path) {
        final Path outer = real(directory);
        for (Path at = real(path); at != null; at = at.getParent()) {
            if (at.equals(outer) || isSame(at, outer)) {
                return true;
            }
        }
        return false;
    }

    private static boolean isSame(final Path one, final Path other) {
        try {
            return Files.exists(one) && Files.exists(other) && Files.isSameFile(one, other);
        } catch (final IOException ex) {
            return false;
        }
    }

    private static Path real(final Path path) {
        final Path absolute = path.toAbsolutePath();
        try {
            return absolute.toRealPath();
        } catch (final IOException ex) {
            final Path parent = absolute.getParent();
            return parent == null
                    ? absolute
                    : real(parent).resolve(absolute.getFileName()).normalize();
        }
    }
}
