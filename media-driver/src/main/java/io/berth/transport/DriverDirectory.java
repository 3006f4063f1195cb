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
 * The directory of a media driver, held by one process. A driver begins and ends by emptying its
 * directory; so nobody gets one that holds anything else, and only a driver's files are ever
 * deleted.
 *
 * <p>A locked file beside it, {@code <directory>.lock}, says that its owner lives. The system gives
 * the lock back at any kind of death, also of a process that is out of sight, in a container; and
 * the file is what tells a directory that Berth left behind from that of another program.
 */
public final class DriverDirectory implements AutoCloseable {
    private static final String LOCK = ".lock";

    /** So begin the names of directories that Berth gives. */
    private static final String OURS = "berth-";

    /** Who clears up after the dead holds their locks for a moment. */
    private static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(1);

    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(10);

    /**
     * Lock files of this process are among its properties. None of them may be opened again:
     * closing any handle of a file gives up the locks that the process has on it. A function may
     * bring these classes a second time, so a field of them would not do.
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
     * Refuses a directory that holds something that must last, under whatever name.
     *
     * @param key of the setting that names the directory.
     * @param lasting what must not be in it, by the keys of their settings.
     * @throws IllegalArgumentException with one line.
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

    /** What a link names, lest a driver deletes the link and makes a directory in its place. */
    public static Path resolve(final Path directory) {
        return Files.isSymbolicLink(directory) ? real(directory) : directory;
    }

    /**
     * Takes a new directory in shared memory, for a driver that nobody looks for, and clears what
     * dead processes of Berth left there.
     *
     * @param name begins with {@value #OURS}.
     */
    public static DriverDirectory takeNew(final String name) {
        clearAbandoned();
        return take(
                "shared memory",
                sharedMemory().resolve(name + UUID.randomUUID()),
                "another process");
    }

    /** Clears what dead processes of Berth left in shared memory. */
    public static void clearAbandoned() {
        clearAbandoned(sharedMemory());
    }

    /** Where drivers have their directories unless told otherwise. */
    private static Path sharedMemory() {
        return Path.of(CommonContext.AERON_DIR_PROP_DEFAULT).toAbsolutePath().getParent();
    }

    /**
     * Deletes what drivers of Berth left whose processes are dead. Whoever starts there at the same
     * time waits for the moment that it takes.
     */
    static void clearAbandoned(final Path memory) {
        try (DirectoryStream<Path> locks = Files.newDirectoryStream(memory, OURS + "*" + LOCK)) {
            for (final Path lockFile : locks) {
                clearIfAbandoned(lockFile);
            }
        } catch (final IOException | DirectoryIteratorException ex) {
            return; // nothing that its owner has to hear of
        }
    }

    /** Deletes what the driver of a dead process of Berth left there, and nothing else. */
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
            return; // another user's
        }
    }

    /**
     * Starts a driver in it, closed with it; on one thread, or none.
     *
     * @param streamsLength room for the streams that it can't do without, in bytes.
     * @throws DriverStartException with one line where there is too little room: what is written to
     *     memory that is not there ends in an error of the JVM.
     */
    public MediaDriver launch(final MediaDriver.Context context, final long streamsLength) {
        final long needed = DriverFiles.length(context) + streamsLength;
        requireSpace(needed);
        try {
            driver =
                    MediaDriver.launch(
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
     * Takes a directory for a driver, and clears what a dead one of Berth left there.
     *
     * @param key of the setting that names it.
     * @param others who would have it otherwise, as "another worker".
     * @throws DriverStartException with one line where it is in use, or holds what Berth did not
     *     make.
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
                Files.createDirectories(lockFile.getParent());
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

    /**
     * @return null when somebody else has it for longer than that.
     */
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
                lock = null; // its last owner took it away meanwhile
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
            Files.createFile(lockFile);
        } catch (final FileAlreadyExistsException ex) {
            return;
        }
    }

    private static Object identity(final Path file) throws IOException {
        final Object key = Files.readAttributes(file, BasicFileAttributes.class).fileKey();
        return key == null ? file : key;
    }

    /** Closes the driver, deletes what it left, and gives the directory back. */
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
            // An unlocked one does no harm.
        } finally {
            CloseHelper.quietClose(channel);
            System.getProperties().remove(HELD + lockFile);
        }
    }

    /** Also through links and mounts, and where neither is there yet. */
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
