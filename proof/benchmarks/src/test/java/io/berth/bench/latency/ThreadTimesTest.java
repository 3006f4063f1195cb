package io.berth.bench.latency;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ThreadTimesTest {
    @TempDir private Path process;

    @Test
    void shouldAddUpOnlyTheCompilerThreads() throws IOException {
        thread(1, "java", 1_000);
        thread(2, "C2 CompilerThre", 200);
        thread(3, "C1 CompilerThre", 30);
        Files.createDirectories(process.resolve("task/4")); // a thread that is exiting

        assertEquals(230, read().compilerNs());
    }

    @Test
    void shouldReportZeroWithoutAProcFileSystem() {
        assertEquals(0, read().compilerNs());
    }

    @Test
    void shouldDivideWhatOldAndNewThreadsHaveUsedAmongTheOperations() throws IOException {
        thread(1, "java", 1_000);
        thread(2, "C2 CompilerThre", 2_000);
        final ThreadTimes before = read();
        thread(1, "java", 9_000);
        thread(2, "C2 CompilerThre", 4_000);
        thread(3, "loop", 2_000);
        assertEquals(
                Map.of(
                        "worker",
                        new ThreadTimes.Cost(5, 0.5),
                        "worker compilers",
                        new ThreadTimes.Cost(1, 0)),
                read().since(before, 2));
    }

    private ThreadTimes read() {
        final ThreadTimes times = new ThreadTimes();
        times.add("worker", process);
        return times;
    }

    private void thread(final int id, final String name, final long cpuNs) throws IOException {
        final Path thread = Files.createDirectories(process.resolve("task/" + id));
        Files.writeString(thread.resolve("comm"), name + "\n");
        Files.writeString(thread.resolve("schedstat"), cpuNs + " 7 1\n");
    }
}
