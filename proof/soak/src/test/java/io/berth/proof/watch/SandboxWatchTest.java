package io.berth.proof.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SandboxWatchTest {
    private static final int LOOKS = 60;
    private static final long BETWEEN_NS = Duration.ofSeconds(10).toNanos();

    /** Keeps 400 kB more for each line that it reads. */
    private static final String LEAK =
            "LC_ALL=C; while read -r; do printf -v more %400000s; kept+=(\"$more\"); echo; done";

    @Test
    void shouldStillReportTheLeakOfAProcessThatHasEnded() throws IOException {
        assumeTrue(Files.isDirectory(Path.of("/proc/self/fd")), "there is no /proc");
        final List<ProcessHandle> running = new ArrayList<>();
        final ResourceWatch watch = new ResourceWatch(List.of(), Duration.ZERO, null);
        watch.watchSandboxes(() -> running);
        final Process leaking = new ProcessBuilder("bash", "-c", LEAK).start();
        try (Writer in = leaking.outputWriter();
                BufferedReader out = leaking.inputReader()) {
            running.add(leaking.toHandle());
            for (int look = 0; look < LOOKS; look++) {
                in.append('\n').flush();
                assertEquals("", out.readLine());
                watch.look(look * BETWEEN_NS);
            }
        } finally {
            leaking.destroyForcibly();
        }
        final List<Growth> whileRunning = watch.growing();
        assertEquals(
                List.of("bash " + leaking.pid() + " in a sandbox: PRIVATE_MEMORY"),
                whileRunning.stream().map(one -> one.process() + ": " + one.resource()).toList());
        running.clear();
        watch.look(LOOKS * BETWEEN_NS);
        assertEquals(whileRunning, watch.growing());
        assertEquals(
                Map.of("seen", 1L, "judged", 1L, "running", 0, "rssBytes", 0L),
                watch.toMap().get("sandboxes"));
    }
}
