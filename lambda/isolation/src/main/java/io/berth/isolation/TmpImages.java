package io.berth.isolation;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Empty ext4 file systems in sparse files, one for each size of /tmp. A guest gets a copy, which is
 * much quicker than formatting. Needs root. Thread safe.
 */
final class TmpImages implements TmpSource {
    /** Bounds the images that are kept, each of which takes some hundred kilobytes. */
    private static final int MAX_IMAGES = 32;

    /** A journal is useless for data that ends with its sandbox. Keep tmp-service.pl the same. */
    private static final String FORMAT =
            """
            truncate -s %2$sM %1$s
            %3$s -q -F -t ext4 -b 4096 -I 256 -i 16384 -m 0 -e continue \
              -O ^has_journal,^resize_inode,sparse_super2 -E lazy_itable_init=1,num_backup_sb=0 %1$s
            """;

    private static final String PREPARE =
            """
            umask 077
            cd %s
            rm -f new
            %s
            mkdir -p root
            %s new root
            rmdir root/lost+found
            chmod 1777 root
            umount -n root
            mv new %s
            """;

    /**
     * The loop device is freed with the mount. Discards return deleted files' space to the host.
     */
    private static final String MOUNT =
            "mount -n -t ext4 -o loop,nosuid,nodev,nobarrier,discard,noinit_itable";

    private final Path directory;

    /** The sizes other than the default, least recently used first. Guarded by this. */
    private final Set<Integer> sizes = new LinkedHashSet<>();

    /**
     * @throws IOException if this host cannot format or mount an image.
     */
    TmpImages(final Path directory) throws IOException {
        this.directory = directory;
        prepare(GuestSpec.DEFAULT_TMP_MB);
    }

    /** Returns a command that copies an existing image next to the mount point, and mounts it. */
    @Override
    public String mountScript(final int megabytes, final Path mountPoint) {
        return "cp --sparse=always %1$s %2$s && %3$s %2$s %4$s"
                .formatted(
                        Programs.quote(image(megabytes)),
                        Programs.quote(copyFor(mountPoint)),
                        MOUNT,
                        Programs.quote(mountPoint));
    }

    /** Removes a mount point, which also unmounts it in every other namespace, and its image. */
    static void remove(final Path mountPoint) throws IOException {
        Files.deleteIfExists(mountPoint);
        Files.deleteIfExists(copyFor(mountPoint));
    }

    @Override
    public synchronized void prepare(final int megabytes) throws IOException {
        if (megabytes != GuestSpec.DEFAULT_TMP_MB) {
            sizes.remove(megabytes);
            sizes.add(megabytes);
        }
        if (sizes.size() > MAX_IMAGES) {
            final Integer oldest = sizes.iterator().next();
            sizes.remove(oldest);
            Files.deleteIfExists(image(oldest));
        }
        if (!Files.exists(image(megabytes))) {
            Files.createDirectories(directory);
            final String script =
                    PREPARE.formatted(
                            Programs.quote(directory),
                            formatScript(megabytes, Path.of("new")),
                            MOUNT,
                            Programs.quote(image(megabytes)));
            Programs.run(Programs.with(Programs.ownMounts(), Programs.SHELL, "-ec", script), "");
        }
    }

    /** Returns the commands that turn an empty file into a file system. They need no privileges. */
    static String formatScript(final int megabytes, final Path file) throws IOException {
        return FORMAT.formatted(
                Programs.quote(file),
                withOverhead(megabytes),
                Programs.quote(Programs.require("mke2fs", "e2fsprogs")));
    }

    /**
     * Adds the inode tables, other metadata, and what ext4 holds back: 2% up to 16 MB, but on some
     * kernels at least 0.4%.
     */
    private static int withOverhead(final int megabytes) {
        return megabytes
                + megabytes / 62
                + Math.max(Math.min(16, megabytes / 45), megabytes / 250)
                + 2;
    }

    private Path image(final int megabytes) {
        return directory.resolve(Integer.toString(megabytes));
    }

    private static Path copyFor(final Path mountPoint) {
        return Path.of(mountPoint + ".img");
    }
}
