package io.berth.programs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SubprocessTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);

    private static ProcessBuilder shell(final String script) {
        return new ProcessBuilder("/bin/sh", "-c", script).redirectErrorStream(true);
    }

    @Test
    void shouldPassTheInputAndReturnTheExitCodeAndOutput() throws IOException {
        assertEquals(
                new Subprocess(3, "input error\n"),
                Subprocess.run(shell("cat; echo error >&2; exit 3"), "input ", LIMIT));
    }

    @Test
    void shouldReturnOutputThatIsLargerThanThePipe() throws IOException {
        assertEquals(
                1_000_000,
                Subprocess.run(shell("head -c 1000000 /dev/zero"), "", LIMIT).output().length());
    }

    @Test
    void shouldNotWaitForAChildThatKeepsThePipeOpen() throws IOException {
        final Subprocess result = Subprocess.run(shell("sleep 120 & echo $!"), "", LIMIT);
        assertTrue(
                ProcessHandle.of(Long.parseLong(result.output().strip())).orElseThrow().destroy());
        assertTrue(result.succeeded());
    }

    @Test
    void shouldReportATimeout() throws IOException {
        assertTrue(Subprocess.run(shell("exec sleep 120"), "", Duration.ofMillis(20)).timedOut());
    }

    @Test
    void shouldStopWhenInterrupted() {
        Thread.currentThread().interrupt();
        assertThrows(
                InterruptedIOException.class,
                () -> Subprocess.run(shell("exec sleep 120"), "", LIMIT));
        assertTrue(Thread.interrupted());
    }

    @Test
    void shouldFinishAnUninterruptibleRunAndKeepTheInterrupt() throws IOException {
        Thread.currentThread().interrupt();
        final Subprocess result =
                Subprocess.runUninterruptibly(shell("sleep 0.05; echo done"), "", LIMIT);
        assertTrue(Thread.interrupted());
        assertEquals(new Subprocess(0, "done\n"), result);
    }

    @Test
    void shouldFindOnlyExecutableFilesInAbsoluteDirectories(@TempDir final Path root)
            throws IOException {
        Files.createDirectories(root.resolve("a/tool"));
        Files.createFile(Files.createDirectory(root.resolve("b")).resolve("tool"));
        final Path tool = Files.createFile(root.resolve("tool"));
        assertTrue(tool.toFile().setExecutable(true));
        final Path relative = Path.of("").toAbsolutePath().relativize(root);
        assertEquals(
                List.of(tool),
                Subprocess.find("%1$s/a::%1$s/b:%2$s:%1$s".formatted(root, relative), "tool")
                        .toList());
    }
}
