package io.berth.worker.output;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.logs.search.LogEvent;
import io.berth.logs.search.LogPosition;
import io.berth.logs.search.LogRange;
import io.berth.logs.search.LogScan;
import io.berth.logs.search.LogSlice;
import io.berth.logs.search.LogStream;
import io.berth.logs.search.ScanMerger;
import io.berth.worker.logs.FunctionLogs;
import io.berth.worker.logs.LogWriter;
import io.berth.worker.logs.SandboxLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Workers with clocks of their own, whose responses are merged as a node merges them. */
class LogScannerTest {
    private static final Map<Integer, Long> VERSIONS = Map.of(0, 1L, 3, 2L);

    @TempDir private Path directory;
    private long nowMs = 1_800_000_000_000L;
    private final Map<String, FunctionLogs> workers = new TreeMap<>();
    private final List<SandboxLog> sandboxes = new ArrayList<>();
    private final List<String> printed = new ArrayList<>();

    private void addWorker(final long aheadMs, final long maxFileBytes) {
        final String name = "w" + workers.size();
        final FunctionLogs logs =
                new FunctionLogs(
                        directory.resolve(name),
                        maxFileBytes,
                        10,
                        () -> nowMs + aheadMs,
                        new LogWriter(later -> {}, Runnable::run));
        workers.put(name, logs);
        sandboxes.add(logs.open("f", 1));
        sandboxes.add(logs.open("f:3", 2));
    }

    private void addWorkers(final long... aheadMs) {
        Arrays.stream(aheadMs).forEach(ms -> addWorker(ms, FunctionLogs.MAX_FILE_BYTES));
    }

    private void print(final int sandbox, final String text) {
        final byte[] line = (text + '\n').getBytes(UTF_8);
        sandboxes.get(sandbox).write(line, 0, line.length);
        printed.add(text);
    }

    /** Many lines share a millisecond, and a few are long enough to fill a response. */
    private void printSome(final Random random, final int lines) {
        for (int i = 0; i < lines; i++) {
            print(
                    random.nextInt(sandboxes.size()),
                    printed.size() + " ".repeat(random.nextInt(8) == 0 ? 60_000 : 0));
            nowMs += random.nextInt(10) / 9;
        }
    }

    private LogSlice scan(
            final LogRange range, final int limit, final boolean newest, final String... terms)
            throws IOException {
        final LogScan.Lines lines = new LogScan.Lines(range, List.of(terms), limit, newest);
        final ScanMerger merger = new ScanMerger(lines, nowMs);
        for (final Map.Entry<String, FunctionLogs> worker : workers.entrySet()) {
            merger.add(
                    LogScanner.answer(
                            worker.getValue(),
                            worker.getKey(),
                            new LogScan.ToWorker("f", VERSIONS, lines)));
        }
        return merger.build(Map.of());
    }

    private List<LogEvent> readAll(final LogRange range, final int limit, final boolean newest)
            throws IOException {
        final List<LogEvent> events = new ArrayList<>();
        LogRange rest = range;
        LogSlice slice;
        do {
            slice = scan(rest, limit, newest);
            events.addAll(newest ? 0 : events.size(), slice.events());
            rest = newest ? rest.until(slice.covered().from()) : rest.from(slice.covered().until());
        } while (slice.cut());
        return events;
    }

    private static List<String> texts(final List<LogEvent> events) {
        return events.stream().map(event -> event.text().strip()).toList();
    }

    private void assertAllOnceInOrder(final List<LogEvent> events) {
        assertEquals(
                printed.stream().map(String::strip).sorted().toList(),
                texts(events).stream().sorted().toList());
        final List<LogPosition> positions = events.stream().map(LogEvent::position).toList();
        assertEquals(positions.stream().distinct().sorted().toList(), positions);
    }

    @ParameterizedTest
    @ValueSource(ints = {37, 10_000})
    void shouldPageThroughAllLinesInBothDirections(final int limit) throws IOException {
        addWorkers(0, 0, 0);
        printSome(new Random(limit), 400);

        assertTrue(scan(LogRange.ALL, limit, false).cut());
        assertAllOnceInOrder(readAll(LogRange.ALL, limit, false));
        assertAllOnceInOrder(readAll(LogRange.ALL, limit, true));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void shouldLoseNoLineForAReaderThatResumesAfterItsLastTimestamp(final long seed)
            throws IOException {
        final Random random = new Random(seed);
        addWorkers(0, -3_000, 700);
        final List<LogEvent> followed = new ArrayList<>();
        for (int poll = 0; poll <= 30; poll++) {
            printSome(random, poll < 30 ? 10 : 0);
            nowMs += poll < 30 ? random.nextInt(2) * 500 : 4_000;
            final long fromMs =
                    followed.isEmpty()
                            ? 0
                            : followed.get(followed.size() - 1).position().timeMs() + 1;
            followed.addAll(readAll(LogRange.ALL.from(LogPosition.startOf(fromMs)), 7, false));
        }

        assertAllOnceInOrder(followed);
    }

    @Test
    void shouldNotWaitForAClockThatIsFarBehind() throws IOException {
        addWorkers(0, -3_600_000);
        print(0, "on time");
        assertEquals(List.of(), texts(scan(LogRange.ALL, 10, false).events()));

        nowMs += 10_000;

        assertEquals(List.of("on time"), texts(scan(LogRange.ALL, 10, false).events()));
    }

    @Test
    void shouldKeepPositionsWhenTheStartOfAMillisecondIsRotatedAway() throws IOException {
        addWorker(0, 400);
        for (int i = 0; i < 20; i++) {
            print(0, "old " + i);
        }
        final List<LogEvent> before = scan(LogRange.ALL, 100, false).events();
        for (int i = 0; i < 10; i++) {
            print(0, "new " + i);
        }

        final List<LogEvent> after = scan(LogRange.ALL, 100, false, "old").events();

        assertTrue(!after.isEmpty() && after.size() < before.size(), after.size() + " are left");
        assertEquals(before.subList(before.size() - after.size(), before.size()), after);
    }

    @Test
    void shouldListTheStreamsThatHaveLines() throws IOException {
        addWorkers(0, 0);
        final long firstMs = nowMs;
        print(1, "first");
        nowMs += 5;
        print(1, "last");
        print(2, "only");

        assertEquals(
                List.of(
                        new LogStream("[3]w0", firstMs, nowMs),
                        new LogStream("[$LATEST]w1", nowMs, nowMs)),
                scan(LogRange.ALL, 0, true).streams());
    }
}
