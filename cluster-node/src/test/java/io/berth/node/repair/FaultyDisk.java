package io.berth.node.repair;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.berth.testing.Program;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/** Faults that come from the kernel: a small file system that fills up, and a sync that fails. */
final class FaultyDisk implements AutoCloseable {
    private final Path directory;

    /** Mounts a file system of 16 MiB, or skips the test. */
    FaultyDisk(final Path directory) throws IOException {
        this.directory = Files.createDirectories(directory);
        assumeTrue(
                Program.of("mount -t tmpfs -o size=16m test", directory).run().code() == 0,
                "this user cannot mount a file system");
    }

    void fill() throws IOException {
        try (OutputStream out = Files.newOutputStream(directory.resolve("filler"))) {
            assertThrows(IOException.class, () -> out.write(new byte[17 << 20]));
        }
    }

    void makeRoom() throws IOException {
        Files.delete(directory.resolve("filler"));
    }

    /** Puts a named pipe, which cannot be synced, in the place of a file until it is closed. */
    static Closeable failSyncOf(final Path file) throws IOException {
        final Path kept = Files.move(file, file.resolveSibling("kept"));
        Program.of("mkfifo", file).ok();
        // Without a writer, opening the pipe would block.
        final RandomAccessFile writer = new RandomAccessFile(file.toFile(), "rw");
        return () -> {
            Files.move(kept, file, StandardCopyOption.REPLACE_EXISTING);
            writer.close();
        };
    }

    @Override
    public void close() {
        Program.of("umount --lazy", directory).ok();
    }
}
