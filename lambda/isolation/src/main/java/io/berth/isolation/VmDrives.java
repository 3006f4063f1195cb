package io.berth.isolation;

import io.berth.kernel.KernelFiles;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Read-only drives with copies of the host's directories. A drive is made once, and is removed when
 * its directory goes, is replaced, or gains or loses an entry. A machine holds hard links to its
 * drives, so it is not affected by that. Thread safe.
 */
final class VmDrives implements AutoCloseable {
    /** The name under which a drive holds a source that is not a directory. */
    private static final String SINGLE_FILE = "file";

    private static final long SWEEP_SECONDS = 5;

    private final Path directory;
    private final Map<Source, Drive> drives = new ConcurrentHashMap<>();
    private final AtomicLong lastNumber = new AtomicLong();
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(
                    new DefaultThreadFactory("berth-drives", true));

    /**
     * The content of a drive.
     *
     * @param hidden paths below {@code path} that are left out, as are those that not every user
     *     may read. Permissions would not stop a guest that controls its kernel.
     */
    record Source(Path path, List<Path> hidden) {}

    private final class Drive {
        private final Path file = directory.resolve(Long.toString(lastNumber.incrementAndGet()));
        private final ReentrantLock lock = new ReentrantLock();
        private Map<String, Object> stamp = Map.of();
    }

    /**
     * @param directory holds the drives. Its parent must be closed to other users.
     */
    VmDrives(final Path directory) {
        this.directory = directory;
        timer.scheduleWithFixedDelay(this::sweep, SWEEP_SECONDS, SWEEP_SECONDS, TimeUnit.SECONDS);
    }

    /** Makes a drive unless it is cached, and creates a hard link to it unless that is null. */
    void provide(final Source source, final Path link) throws IOException {
        final Drive drive = lock(source);
        try {
            final Map<String, Object> stamp = stampOf(source.path);
            if (stamp.isEmpty()) {
                throw new IOException("it does not exist");
            }
            if (!stamp.equals(drive.stamp) || !Files.exists(drive.file)) {
                make(source, drive.file);
                drive.stamp = stamp;
            }
            if (link != null) {
                Files.createLink(link, drive.file);
            }
        } catch (final IOException failed) {
            remove(source, drive);
            throw new IOException(
                    "no drive can be made of " + source.path + ": " + failed.getMessage(), failed);
        } finally {
            drive.lock.unlock();
        }
    }

    private Drive lock(final Source source) {
        while (true) {
            final Drive drive = drives.computeIfAbsent(source, absent -> new Drive());
            drive.lock.lock();
            if (drives.get(source) == drive) {
                return drive;
            }
            drive.lock.unlock();
        }
    }

    private static Map<String, Object> stampOf(final Path path) {
        try {
            return Files.readAttributes(path, "unix:dev,ino,ctime");
        } catch (final IOException gone) {
            return Map.of();
        }
    }

    private void make(final Source source, final Path file) throws IOException {
        Files.deleteIfExists(file);
        final Path real = source.path.toRealPath();
        if (Files.isDirectory(real)) {
            final List<Path> excluded = new ArrayList<>(source.hidden);
            findPrivate(real, real, excluded);
            format(real, excluded, file);
        } else {
            final Path stage = Files.createTempDirectory(directory, "stage");
            try {
                Files.copy(real, stage.resolve(SINGLE_FILE), StandardCopyOption.COPY_ATTRIBUTES);
                format(stage, List.of(), file);
            } finally {
                Workspace.remove(stage);
            }
        }
        permit(file, "r--r--r--");
    }

    private static void findPrivate(final Path root, final Path parent, final List<Path> excluded)
            throws IOException {
        for (final Path child : KernelFiles.list(parent)) {
            if (!isPublic(child)) {
                excluded.add(root.relativize(child));
            } else if (Files.isDirectory(child, LinkOption.NOFOLLOW_LINKS)
                    && !excluded.contains(root.relativize(child))) {
                findPrivate(root, child, excluded);
            }
        }
    }

    /** Writes an EROFS file system with a directory's content, except for these relative paths. */
    static void format(final Path tree, final List<Path> excluded, final Path file)
            throws IOException {
        final List<String> command =
                new ArrayList<>(
                        List.of(
                                Programs.require("mkfs.erofs", "erofs-utils"),
                                "--quiet",
                                "--all-root",
                                "-x-1"));
        excluded.forEach(path -> command.add("--exclude-path=" + path));
        Programs.linesOf(Programs.with(command, file.toString(), tree.toString()));
    }

    static boolean isPublic(final Path path) throws IOException {
        return Files.getPosixFilePermissions(path, LinkOption.NOFOLLOW_LINKS)
                .contains(PosixFilePermission.OTHERS_READ);
    }

    static Path permit(final Path path, final String permissions) throws IOException {
        return Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(permissions));
    }

    /** Removes the drives whose source has gone or changed. */
    void sweep() {
        drives.forEach(
                (source, drive) -> {
                    if (drive.lock.tryLock()) {
                        try {
                            if (!stampOf(source.path).equals(drive.stamp)) {
                                remove(source, drive);
                            }
                        } finally {
                            drive.lock.unlock();
                        }
                    }
                });
    }

    private void remove(final Source source, final Drive drive) {
        drives.remove(source, drive);
        drive.file.toFile().delete();
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
