package io.berth.proof.disk;

import io.berth.code.FileTrees;
import io.berth.proof.partition.SystemCommand;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;

/**
 * An ext4 file system on a loop device that can lose its page cache, as a disk does when the power
 * fails. The image file holds only what the file system has written to the device.
 */
final class VolatileDisk implements AutoCloseable {
    private static final int PAGE = 4096;

    private final Path image;
    private final Path directory;
    private boolean isMounted;

    /** Puts a new file system under a directory, with the content that the directory has. */
    VolatileDisk(final Path directory) {
        this.directory = directory;
        image = directory.resolveSibling("disk.img");
        run("truncate", "-s", "4G", image);
        run("mkfs.ext4", "-q", "-F", "-N", "20000", "-J", "size=16", "-d", directory, image);
        mount();
    }

    /** Returns why this machine cannot mount loop devices, or empty if it can. */
    static Optional<String> obstacle() {
        if (!Files.isWritable(Path.of("/dev/loop-control"))
                || !"root".equals(System.getProperty("user.name"))) {
            return Optional.of("it needs root and loop devices");
        }
        return SystemCommand.find("mkfs.ext4").isEmpty()
                ? Optional.of("it needs mkfs.ext4 (e2fsprogs)")
                : Optional.empty();
    }

    /** Mounts with a long journal commit interval, so nothing writes while the image is copied. */
    private void mount() {
        run("mount", "-o", "loop,noinit_itable,commit=3600", image, directory);
        isMounted = true;
    }

    /**
     * Discards unsynced writes. No process may be using the file system.
     *
     * @param keptShare the fraction of unsynced pages of Aeron recordings that survive anyway.
     * @return the number of lost pages of recordings.
     */
    int losePower(final Random random, final double keptShare) throws IOException {
        final Path copy = image.resolveSibling("cut.img");
        run("cp", "--sparse=always", image, copy);
        final Map<Path, byte[]> cached = new TreeMap<>();
        for (final Path file : FileTrees.list(directory.resolve("archive"))) {
            if (file.toString().endsWith(".rec")) {
                cached.put(file, Files.readAllBytes(file));
            }
        }
        close();
        Files.move(copy, image, StandardCopyOption.REPLACE_EXISTING);
        mount();
        int lost = 0;
        for (final Map.Entry<Path, byte[]> file : cached.entrySet()) {
            lost += writeSomePages(file.getKey(), file.getValue(), random, keptShare);
        }
        return lost;
    }

    private static int writeSomePages(
            final Path file, final byte[] cached, final Random random, final double share)
            throws IOException {
        final boolean exists = Files.exists(file);
        final byte[] stored =
                Arrays.copyOf(exists ? Files.readAllBytes(file) : new byte[0], cached.length);
        int lost = 0;
        for (int at = 0; at < cached.length; at += PAGE) {
            final int end = Math.min(at + PAGE, cached.length);
            if (Arrays.equals(cached, at, end, stored, at, end)) {
                continue;
            }
            if (exists && random.nextDouble() < share) {
                try (FileChannel out = FileChannel.open(file, StandardOpenOption.WRITE)) {
                    out.write(ByteBuffer.wrap(cached, at, end - at), at);
                }
            } else {
                lost++;
            }
        }
        return lost;
    }

    private static void run(final Object... command) {
        SystemCommand.mustRun(Arrays.stream(command).map(Object::toString).toList());
    }

    /**
     * The unmount is lazy, because the kernel releases the files of a killed process a moment
     * later.
     */
    @Override
    public void close() {
        if (isMounted) {
            isMounted = false;
            run("umount", "--lazy", directory);
        }
    }
}
