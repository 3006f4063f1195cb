package io.berth.worker.output;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.logs.LogLine;
import io.berth.logs.search.NewestLines;
import io.berth.logs.search.WorkerLogQuery;
import io.berth.logs.search.WorkerLogQuery.Answer;
import io.berth.worker.logs.FunctionLogs;
import io.berth.worker.logs.LogWriter;
import io.berth.worker.logs.LoggedCall;
import io.berth.worker.logs.SandboxLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogSearchTest {
    private static final Call FIRST = new Call(11, "req-a", true);

    private final Queue<Runnable> writer = new ConcurrentLinkedQueue<>();
    @TempDir private Path directory;
    private long nowMs = 1_800_000_000_000L;
    private FunctionLogs logs;
    private SandboxLog log;

    private record Call(long placedId, String requestId, boolean wantsTail) implements LoggedCall {}

    @BeforeEach
    void start() {
        start(directory, FunctionLogs.MAX_FILE_BYTES);
    }

    private void start(final Path place, final long maxFileBytes) {
        logs =
                new FunctionLogs(
                        place,
                        maxFileBytes,
                        3,
                        () -> nowMs,
                        new LogWriter(writer::add, writer::add));
        log = logs.open("f", 1);
    }

    @Test
    void shouldFindTheLinesOfACallByEitherOfItsIds() throws IOException {
        print(log, "starting");
        log.begin(FIRST);
        print(log, "one\r\ntwo");
        log.end(FIRST);
        print(log, "\t11\treq-a\tposing\n");

        assertEquals(List.of("one", "two"), texts(find("11", 0, 10)));
        assertEquals(List.of("one", "two"), texts(find("REQ-A", 0, 10)));
        assertEquals(List.of("one", "two"), texts(find("req", 0, 10)));
        assertEquals(List.of(), texts(find("re", 0, 10)));
    }

    @Test
    void shouldCutAnAnswerThatIsTooLong() throws IOException {
        IntStream.range(0, 700).forEach(i -> print(log, "x".repeat(9_999) + "\n"));
        print(log, "a\nb\nc\n");

        assertEquals(List.of("b", "c"), texts(find("", 0, 2)));
        final Answer most = find("", 0, NewestLines.MOST_LINES);
        assertTrue(most.cut());
        assertEquals(NewestLines.MOST_CHARS / 9_999 + 3, most.lines().size());
    }

    @Test
    void shouldFailWhereNothingCanBeWritten() throws IOException {
        start(Files.createFile(directory.resolve("no-directory")), 1_000);

        assertThrows(IOException.class, () -> find("", 0, 10));
    }

    @Test
    void shouldFindAStackTraceThatIsPrintedAfterTheResponse() throws IOException {
        final Call call = new Call(14, "0a1b2c3d-late", false);
        log.begin(call);
        print(log, "GET /\n");
        log.end(call);
        print(log, "timer\n  of no call\n0a1b2c3d-late\tERROR\tboom\n    at a\n    at b\n");
        print(log, "ffffffff-other\tERROR\tother\n    at c\n");

        assertEquals(
                List.of("GET /", "0a1b2c3d-late\tERROR\tboom", "    at a", "    at b"),
                texts(find("0a1b2c3d", 0, 10)));
        assertEquals(List.of("    at a", "    at b"), texts(find("0a1b2c3d-late", 0, 2)));
    }

    @Test
    void shouldGiveAFollowerEachLineOnceWhileItIsWrittenAndRotated() throws IOException {
        start(directory, 100_000);
        final List<String> printed = IntStream.range(0, 5_000).mapToObj(i -> "n" + i).toList();
        final CompletableFuture<Void> printing =
                CompletableFuture.runAsync(() -> printed.forEach(text -> print(log, text + "\n")));
        final List<String> seen = new ArrayList<>();
        long afterMs = 0;
        for (int round = 0; round <= 200; round++) {
            if (round == 200) {
                printing.join();
            }
            final Answer answer = find("", afterMs, NewestLines.MOST_LINES);
            seen.addAll(texts(answer));
            afterMs = answer.untilMs();
        }

        assertEquals(printed, seen);
        assertEquals(List.of("f-1.log", "f-1.log.1"), names());
    }

    @Test
    void shouldGoOnAfterTheClockWasSetBack() throws IOException {
        print(log, "before\n");
        final long first = find("", 0, 10).untilMs();
        nowMs -= 5_000;
        print(log, "a little\n");
        assertEquals(List.of("a little"), texts(find("", first, 10)));

        nowMs -= 3_600_000;
        final Answer all = find("", 0, 10);
        print(log, "a lot\n");
        assertEquals(List.of("before", "a little"), texts(all));
        assertEquals(List.of("a lot"), texts(find("", all.untilMs(), 10)));
    }

    @Test
    void shouldSelectWholeMessagesFarBehindTheLastLines() throws IOException {
        final List<String> error = List.of("[ERROR] no order", "  at Cart.pay", "  at main");
        print(log, "[WARNING] slow cart\n" + String.join("\n", error) + "\n");
        // The error's last line is the one that fills the first batch.
        print(log, "all is well\n".repeat(499));
        write();

        assertEquals(error, texts(select("", "error", 10)));
        assertEquals(error, texts(select(" CART.PAY", "", 10)));
        assertEquals(4, select("cart", "warn", 10).lines().size());
        assertTrue(select("cart", "warn", 3).cut());
    }

    private Answer select(final String text, final String level, final int lines)
            throws IOException {
        return LogSearch.answer(
                logs, "w", new WorkerLogQuery("f", Map.of(0, 1L), "", 0, lines, text, level));
    }

    private Answer find(final String call, final long afterMs, final int lines) throws IOException {
        return LogSearch.answer(
                logs, "w", new WorkerLogQuery("f", Map.of(0, 1L), call, afterMs, lines, "", ""));
    }

    private static List<String> texts(final Answer answer) {
        return answer.lines().stream().map(LogLine::text).toList();
    }

    private static boolean print(final SandboxLog to, final String text) {
        final byte[] bytes = ("#" + text + "#").getBytes(UTF_8);
        return to.write(bytes, 1, bytes.length - 2);
    }

    private void write() {
        while (!writer.isEmpty()) {
            writer.remove().run();
        }
    }

    private List<String> names() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }
}
