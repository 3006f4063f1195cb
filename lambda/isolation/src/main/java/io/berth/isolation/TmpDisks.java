package io.berth.isolation;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Gives each guest a new file system on disk for /tmp, where the host can. It is mounted only in
 * the guest's mount namespace, so the kernel releases it with the guest's last process, even after
 * a crash of the worker. A guest without one gets a /tmp in memory. Thread safe.
 */
final class TmpDisks implements AutoCloseable {
    private static final String NAME = "sandbox /tmp";
    static final Protection ON_DISK =
            new Protection(NAME, "on disk, with the size of EphemeralStorage", "");
    private static final String IN_MEMORY =
            "in memory and limited to half of a function's memory, since ";

    /** The images, or null if no guest can have a disk. */
    private final TmpSource images;

    private final DiskWatch watch;
    private final Protection protection;
    private final Consumer<String> warnings;
    private final AtomicBoolean hasWarnedOfSpace = new AtomicBoolean();
    private final AtomicBoolean hasWarnedOfMount = new AtomicBoolean();

    private TmpDisks(
            final TmpSource images,
            final DiskWatch watch,
            final Protection protection,
            final Consumer<String> warnings) {
        this.images = images;
        this.watch = watch;
        this.protection = protection;
        this.warnings = warnings;
    }

    /** Tests the host by formatting and mounting an image. */
    static TmpDisks open(
            final Confinement confinement, final Path workspace, final Consumer<String> warnings) {
        if (!confinement.hasNamespaces()) {
            return none("a directory without a size limit", "use bubblewrap or runc");
        }
        if (!GuestUser.WORKER_IS_ROOT) {
            return openService(workspace, warnings);
        }
        try {
            if (Files.getFileStore(workspace).type().equals("tmpfs")) {
                return none(
                        IN_MEMORY + "the sandbox directory is a tmpfs",
                        "put berth.worker.sandbox.dir on a disk");
            }
            return new TmpDisks(
                    new TmpImages(workspace.resolve("images")),
                    new DiskWatch(workspace, "berth.worker.sandbox.dir", warnings),
                    ON_DISK,
                    warnings);
        } catch (final IOException failed) {
            return none(
                    IN_MEMORY + "no disk image can be mounted: " + failed.getMessage(),
                    "install e2fsprogs, and give the worker access to loop devices");
        }
    }

    private static TmpDisks openService(final Path workspace, final Consumer<String> warnings) {
        try {
            return new TmpDisks(
                    new TmpService(workspace),
                    new DiskWatch(TmpService.DIRECTORY, TmpService.DIRECTORY.toString(), warnings),
                    ON_DISK,
                    warnings);
        } catch (final IOException failed) {
            return none(
                    IN_MEMORY + "no disk image can be mounted: " + failed.getMessage(),
                    "run the worker as berth-worker.service, which starts berth-tmp.service (docs/lambda/operate/isolation.md)");
        }
    }

    static TmpDisks none(final String found, final String remedy) {
        return new TmpDisks(null, null, new Protection(NAME, found, remedy), null);
    }

    /** Returns where a guest's disk is mounted. After {@link #assign}, it exists only if one is. */
    static Path mountPoint(final Path directory) {
        return directory.resolve("disk");
    }

    Protection protection() {
        return protection;
    }

    /** Extends the command prefix of a guest's shell, so that the shell can mount a disk. */
    List<String> wrap(final List<String> wrapper) throws IOException {
        // The wrapper comes first, because it enters the user namespace of a worker that is not
        // root.
        return images == null
                ? wrapper
                : Programs.with(wrapper, Programs.ownMounts().toArray(String[]::new));
    }

    /** Extends the setup commands of that shell to mount a disk of the default size meanwhile. */
    String prepareDuring(final String setup, final Path directory) throws IOException {
        if (images == null) {
            return setup;
        }
        final Path mountPoint = Files.createDirectory(mountPoint(directory));
        // After a failure, assign tries again and reports the reason.
        return "{ "
                + images.mountScript(GuestSpec.DEFAULT_TMP_MB, mountPoint)
                + "; } >/dev/null 2>&1 &\n"
                + setup
                + "wait\n";
    }

    /** Gives the guest's waiting shell a disk of the right size, or none. */
    void assign(final Guest guest, final GuestSpec spec, final Path directory, final long pid)
            throws IOException {
        if (images == null) {
            return;
        }
        final Path mountPoint = mountPoint(directory);
        if (!watch.hasRoom()) {
            TmpImages.remove(mountPoint);
            warnOnce(hasWarnedOfSpace, watch.shortage());
            return;
        }
        final File mounted = new File("/proc/" + pid + "/root" + mountPoint);
        if (spec.tmpMb() != GuestSpec.DEFAULT_TMP_MB
                || device(mounted.toPath()).equals(device(mountPoint))) {
            TmpImages.remove(mountPoint);
            try {
                images.prepare(spec.tmpMb());
                final String script =
                        images.mountScript(spec.tmpMb(), Files.createDirectory(mountPoint));
                Programs.run(
                        Programs.with(Programs.mountsOf(pid), Programs.SHELL, "-c", script), "");
            } catch (final IOException failed) {
                TmpImages.remove(mountPoint);
                warnOnce(
                        hasWarnedOfMount,
                        "its disk image cannot be mounted: " + failed.getMessage());
                return;
            }
        }
        watch.add(guest, spec, mounted);
    }

    /** Records the function that a spare has been given, for the warning about a full disk. */
    void rename(final Guest guest, final GuestSpec spec) {
        if (watch != null) {
            watch.rename(guest, spec);
        }
    }

    private static Object device(final Path path) throws IOException {
        return Files.getAttribute(path, "unix:dev");
    }

    private void warnOnce(final AtomicBoolean hasWarned, final String reason) {
        if (!hasWarned.getAndSet(true)) {
            warnings.accept("the /tmp of a new sandbox is " + IN_MEMORY + reason);
        }
    }

    @Override
    public void close() {
        if (watch != null) {
            watch.close();
        }
    }
}
