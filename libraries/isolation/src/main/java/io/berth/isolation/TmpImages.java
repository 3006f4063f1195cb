package io.berth.isolation;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Empty ext4 file systems in sparse files, one for each size of /tmp. A guest gets a copy, which is
 * much quicker than formatting. Needs root. Thread safe.
 */
final class TmpImages {
    /** Bounds the images that are kept, each of which takes some hundred kilobytes. */
    private static final int MAX_IMAGES = 32;

    /** A journal is useless for data that ends with its sandbox. */
    private static final String FORMAT =
            """
            umask 077
            cd %1$s
            rm -f new
            truncate -s %2$sM new
            %3$s -q -F -t ext4 -b 4096 -I 256 -i 16384 -m 0 -e continue \
              -O ^has_journal,^resize_inode,sparse_super2 -E lazy_itable_init=1,num_backup_sb=0 new
            mkdir -p root
            %4$s new root
            rmdir root/lost+found
            chmod 1777 root
            umount -n root
            mv new %5$s
            """;

    /**
     * The loop device is freed with the mount. Discards return deleted files' space to the host.
     */
    private static final String MOUNT =
            "mount -n -t ext4 -o loop,nosuid,nodev,nobarrier,discard,noinit_itable";

    private final Path directory;
    private final String mke2fs = Programs.require("mke2fs", "e2fsprogs");
    private final String unshare = Programs.require("unshare", "util-linux");
    private final String nsenter = Programs.require("nsenter", "util-linux");

    /** The sizes other than the default, least recently used first. Guarded by this. */
    private final Set<Integer> sizes = new LinkedHashSet<>();

    /**
     * @throws IOException if this host cannot format or mount an image.
     */
    TmpImages(final Path directory) throws IOException {
        this.directory = directory;
        format(GuestSpec.DEFAULT_TMP_MB);
    }

    /** Returns the command prefix for a mount namespace whose mounts the host does not see. */
    List<String> ownMounts() {
        return List.of(unshare, "--mount", "--propagation", "slave");
    }

    /** Returns a command that copies an existing image next to the mount point, and mounts it. */
    String mountScript(final int megabytes, final Path mountPoint) {
        return "cp --sparse=always %1$s %2$s && %3$s %2$s %4$s"
                .formatted(
                        Programs.quote(image(megabytes)),
                        Programs.quote(copyFor(mountPoint)),
                        MOUNT,
                        Programs.quote(mountPoint));
    }

    /** Mounts an empty file system in the mount namespace of a process. */
    void mount(final int megabytes, final Path mountPoint, final long pid) throws IOException {
        format(megabytes);
        Programs.run(
                List.of(
                        nsenter,
                        "--target",
                        Long.toString(pid),
                        "--mount",
                        Programs.SHELL,
                        "-c",
                        mountScript(megabytes, mountPoint)),
                "");
    }

    /** Removes a mount point, which also unmounts it in every other namespace, and its image. */
    static void remove(final Path mountPoint) throws IOException {
        Files.deleteIfExists(mountPoint);
        Files.deleteIfExists(copyFor(mountPoint));
    }

    private synchronized void format(final int megabytes) throws IOException {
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
                    FORMAT.formatted(
                            Programs.quote(directory),
                            withOverhead(megabytes),
                            Programs.quote(mke2fs),
                            MOUNT,
                            Programs.quote(image(megabytes)));
            Programs.run(Programs.with(ownMounts(), Programs.SHELL, "-ec", script), "");
        }
    }

    /** Adds the inode tables, the 2% (at most 16 MB) that ext4 holds back, and other metadata. */
    private static int withOverhead(final int megabytes) {
        return megabytes + megabytes / 62 + Math.min(16, megabytes / 45) + 2;
    }

    private Path image(final int megabytes) {
        return directory.resolve(Integer.toString(megabytes));
    }

    private static Path copyFor(final Path mountPoint) {
        return Path.of(mountPoint + ".img");
    }
}
