package io.berth.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.testing.Program;
import java.util.List;
import org.junit.jupiter.api.Test;

class OldGenerationTest {
    private static final int MB = 1 << 20;

    /** Promotes 400 MB and keeps the newest megabytes. Prints the largest heap in MB. */
    static final class Promoter {
        private Promoter() {}

        public static void main(final String[] args) {
            final byte[][] kept = new byte[Integer.parseInt(args[0])][];
            long largest = 0;
            for (int i = 0; i < 400; i++) {
                kept[i % kept.length] = new byte[MB];
                OldGeneration.collectIfGrown();
                largest = Math.max(largest, Runtime.getRuntime().totalMemory());
            }
            System.out.println(largest / MB);
        }
    }

    private static List<String> promote(final String leastHeap, final int keptMb) {
        return Program.java(
                        "-Xms" + leastHeap,
                        "-Xmx1g",
                        "-Xmn8m",
                        "-XX:MaxTenuringThreshold=0",
                        "-Xlog:gc",
                        Promoter.class.getName(),
                        keptMb)
                .ok()
                .lines()
                .toList();
    }

    private static long forcedCollections(final List<String> lines) {
        return lines.stream().filter(line -> line.contains("System.gc()")).count();
    }

    @Test
    void shouldKeepDeadObjectsFromExpandingTheHeap() {
        final List<String> lines = promote("32m", 10);

        final int largestMb = Integer.parseInt(lines.get(lines.size() - 1));
        assertTrue(largestMb < 128, "the heap grew to " + largestMb + " MB");
    }

    @Test
    void shouldCollectRarelyWhileLiveObjectsExpandTheHeap() {
        assertTrue(forcedCollections(promote("32m", 400)) <= 3);
    }

    @Test
    void shouldNotCollectAHeapThatHasItsInitialSize() {
        assertEquals(0, forcedCollections(promote("512m", 10)));
    }
}
