package io.berth.kernel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KernelFilesTest {
    @TempDir private Path directory;

    @Test
    void shouldReadFilesOfAnyLengthOneAfterAnother() throws IOException {
        for (final int length : new int[] {50_000, 8_193, 8_192, 8_191, 1, 0}) {
            final String text = "0123456".repeat(length).substring(0, length);
            assertEquals(text, KernelFiles.read(Files.writeString(directory.resolve("f"), text)));
        }
    }

    @Test
    void shouldAllocateNoBufferForASmallFile() throws IOException {
        final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        final Path file = Files.writeString(directory.resolve("f"), "1 2 3\n");
        long least = Long.MAX_VALUE;
        for (int i = 0; i < 10; i++) {
            final long before = threads.getCurrentThreadAllocatedBytes();
            assertEquals("1 2 3", KernelFiles.read(file));
            least = Math.min(least, threads.getCurrentThreadAllocatedBytes() - before);
        }
        assertTrue(least < 2_048, least + " bytes");
    }
}
