package io.berth.worker.sandbox;

import static org.junit.jupiter.api.Assertions.assertLinesMatch;

import io.berth.worker.logs.FunctionLogs;
import io.berth.worker.logs.SandboxLog;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HandlerOutputTest {
    @TempDir private Path directory;

    @Test
    void shouldKeepWhatEachFunctionPrintsInALogOfItsOwn() throws Exception {
        try (FunctionLogs logs = new FunctionLogs(directory)) {
            final PrintStream stream = HandlerOutput.stream(logs);
            print(logs.open("greet", 0x1a), () -> stream.append("hello\n").close());
            print(logs.open("a/b", 0x1b), () -> stream.append("in ").println("two parts"));
            stream.println("nobody's");
        }

        assertLine("hello", "greet-1a.log");
        assertLine("in two parts", "a_b-1b.log");
        assertLine("nobody's", "shared-threads-0.log");
    }

    private static void print(final SandboxLog log, final Runnable body)
            throws InterruptedException {
        final FunctionThreads threads = new FunctionThreads(null, "any", line -> {});
        try (log) {
            threads.output(log);
            final Thread thread = new Thread(threads, body);
            thread.start();
            thread.join();
        }
    }

    private void assertLine(final String expected, final String file) throws IOException {
        assertLinesMatch(
                List.of("[-0-9]{10}T[:.0-9]{12}Z " + expected),
                Files.readAllLines(directory.resolve(file)));
    }
}
