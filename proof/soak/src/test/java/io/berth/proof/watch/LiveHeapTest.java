package io.berth.proof.watch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.berth.testing.Program;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real JVM promotes 1 MB for each sample, which a watch must tell from a leak. */
class LiveHeapTest {
    private static final int LOOKS = 60;
    private static final long BETWEEN_NS = Duration.ofSeconds(30).toNanos();

    @TempDir private Path directory;

    /** Allocates 1 MB for each byte of its input, and keeps the newest megabytes. */
    static final class Promoter {
        private static byte[][] kept;
        private static volatile byte[] garbage;

        private Promoter() {}

        public static void main(final String[] args) throws IOException {
            kept = new byte[Integer.parseInt(args[0])][];
            System.out.println("ready");
            for (int i = 0; System.in.read() >= 0; i++) {
                kept[i % kept.length] = new byte[1 << 20];
                for (int j = 0; j < 10_000; j++) {
                    garbage = new byte[1_000];
                }
                System.out.println(garbage.length);
            }
        }
    }

    private boolean reportsGrowth(final int keptMb, final boolean measuresLiveHeap)
            throws IOException {
        assumeTrue(Files.isDirectory(Path.of("/proc/self/fd")), "there is no /proc");
        final Path gcLog = directory.resolve("gc.log");
        final Process jvm =
                Program.java(
                                "-Xms256m",
                                "-Xmx256m",
                                "-Xmn8m",
                                "-XX:MaxTenuringThreshold=0",
                                "-Xlog:gc:file=" + gcLog,
                                Promoter.class.getName(),
                                keptMb)
                        .builder()
                        .start();
        try (BufferedReader output = jvm.inputReader(UTF_8)) {
            assertEquals("ready", output.readLine());
            final WatchedProcess process =
                    new WatchedProcess(
                            "worker-0", () -> OptionalLong.of(jvm.pid()), null, null, gcLog);
            final ResourceWatch watch = new ResourceWatch(List.of(process), Duration.ZERO, null);
            watch.measureLiveHeaps(name -> measuresLiveHeap);
            for (int look = 0; look < LOOKS; look++) {
                jvm.getOutputStream().write(1);
                jvm.getOutputStream().flush();
                assertEquals("1000", output.readLine());
                watch.look(look * BETWEEN_NS);
            }
            watch.measureLiveHeaps(name -> measuresLiveHeap);
            return watch.growing().stream()
                    .anyMatch(growth -> growth.resource() == WatchedResource.HEAP);
        } finally {
            Program.kill(jvm);
        }
    }

    @Test
    void shouldReportObjectsThatAreKept() throws IOException {
        assertTrue(reportsGrowth(LOOKS, true));
    }

    @Test
    void shouldNotReportDeadObjectsInTheOldGeneration() throws IOException {
        assertFalse(reportsGrowth(2, true));
    }

    @Test
    void shouldReportAnyGrowthIfTheLiveHeapIsUnknown() throws IOException {
        assertTrue(reportsGrowth(2, false));
    }
}
