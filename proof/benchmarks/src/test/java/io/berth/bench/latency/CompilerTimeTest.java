package io.berth.bench.latency;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CompilerTimeTest {
    @TempDir private Path process;

    @Test
    void shouldAddUpOnlyTheCompilerThreads() throws IOException {
        thread(1, "java", 1_000);
        thread(2, "C2 CompilerThre", 200);
        thread(3, "C1 CompilerThre", 30);
        Files.createDirectories(process.resolve("task/4")); // a thread that is exiting

        assertEquals(230, CompilerTime.totalNs(process));
    }

    @Test
    void shouldReportZeroWithoutAProcFileSystem() {
        assertEquals(0, CompilerTime.totalNs(process));
    }

    private void thread(final int id, final String name, final long cpuNs) throws IOException {
        final Path thread = Files.createDirectories(process.resolve("task/" + id));
        Files.writeString(thread.resolve("comm"), name + "\n");
        Files.writeString(thread.resolve("schedstat"), cpuNs + " 7 1\n");
    }
}
