package io.berth.worker.logs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.berth.logs.LogLine;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FunctionLogsTest {
    private static final Call FIRST = new Call(11, "req-a", true);
    private static final Call SECOND = new Call(12, "req-b", false);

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
    void shouldTellWhichCallPrintedALineAndLeaveTheDiskToTheWriter() throws IOException {
        print(log, "starting");
        log.begin(FIRST);
        print(log, "one\r\ntw");
        print(log, "o");
        assertEquals("one\r\ntwo", new String(log.end(FIRST), UTF_8));
        print(log, "\t11\treq-a\tposing\n");
        assertEquals(List.of(), names());

        write();

        assertEquals(
                "T starting\nT\t11\treq-a\tone\nT\t11\treq-a\ttwo\nT \t11\treq-a\tposing\n"
                        .replace("T", "2027-01-15T08:00:00.000Z"),
                Files.readString(directory.resolve("f-1.log")));
        assertEquals(List.of("one", "two"), textsOf("11"));
    }

    @Test
    void shouldKeepLinesOfSandboxesAndOfCallsApart() throws IOException {
        final SandboxLog other = logs.open("f", 1);
        other.begin(new Call(13, "x\ty\nz", false));
        log.begin(FIRST);
        log.begin(SECOND);
        print(log, "by req");
        print(other, "between\n");
        print(log, "-b\nby either\n");
        log.note(FIRST, "trace");

        assertEquals(
                List.of("x?y?z between", "req-b by req-b", " by either", "req-a trace"),
                lines().stream().map(line -> line.requestId() + " " + line.text()).toList());
        assertEquals(0, log.end(SECOND).length);
    }

    @Test
    void shouldCutLongLinesAndTailsBetweenCharacters() throws IOException {
        final String text = "€".repeat(50_000);
        log.begin(FIRST);
        print(log, text);

        assertEquals("€".repeat(1_365), new String(log.end(FIRST), UTF_8));
        assertEquals(3, lines().size());
        assertEquals(text, String.join("", texts()));
    }

    @Test
    void shouldCostASilentCallNothing() {
        final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        final int calls = 100_000;
        final long before = threads.getCurrentThreadAllocatedBytes();
        for (int i = 0; i < calls; i++) {
            log.begin(SECOND);
            log.end(SECOND);
        }

        assertEquals(0, (threads.getCurrentThreadAllocatedBytes() - before) / calls);
        assertEquals(0, writer.size());
    }

    @Test
    void shouldBoundEndlessOutputAndKeepItsEndItsReasonAndItsNeighbour() throws IOException {
        try (SandboxLog neighbour = logs.open("quiet", 2)) {
            print(neighbour, "still here\n");
        }
        write();
        log.begin(FIRST);
        final String line = "x".repeat(9_999) + "\n";
        final long taken = IntStream.range(0, 2_000).filter(i -> print(log, line)).count();
        assertFalse(print(log, "last"));
        log.note(FIRST, "timed out");
        assertTrue(new String(log.end(FIRST), UTF_8).endsWith("x\nlast\ntimed out\n"));
        nowMs += 1_000;
        assertTrue(print(log, "calm again\n"));

        assertEquals(FunctionLog.BURST_BYTES, taken * 10_000, 50_000);
        final List<String> texts = texts();
        assertLinesMatch(
                List.of(
                        "berth: " + ((2_000 - taken) * 10_000 + 4) + " bytes left out.*",
                        "timed out",
                        "calm again"),
                texts.subList(texts.size() - 3, texts.size()));
        assertEquals(List.of("f-1.log", "f-1.log.1", "quiet-2.log"), names());
        for (final String name : names()) {
            assertTrue(Files.size(directory.resolve(name)) <= FunctionLogs.MAX_FILE_BYTES);
        }
    }

    @Test
    void shouldBoundTheNumberOfFilesButLeaveThoseInUseAndThoseOfOthers() throws IOException {
        Files.createFile(directory.resolve("syslog.log.1"));
        for (int i = 1; i <= 6; i++) {
            try (SandboxLog next = logs.open("f", i)) {
                print(next, "hello\n");
            }
            write();
            assertTrue(directory.resolve("f-" + i + ".log").toFile().setLastModified(1_000L * i));
        }

        assertEquals(List.of("f-1.log", "f-5.log", "f-6.log", "syslog.log.1"), names());
    }

    @Test
    void shouldDeleteTheLogsOfTrialsBeforeThoseOfFunctions() throws IOException {
        for (int i = 2; i <= 9; i++) {
            try (SandboxLog next = logs.open(i == 2 ? "quiet" : "f:0", i)) {
                print(next, "hello\n");
            }
            write();
            if (i == 2) {
                assertTrue(directory.resolve("quiet-2.log").toFile().setLastModified(1_000));
            }
        }

        assertTrue(names().contains("quiet-2.log") && names().size() == 3, names()::toString);
    }

    @Test
    void shouldGoOnInAFileThatIsDamagedOrDeleted() throws IOException {
        final Path file =
                Files.writeString(
                        directory.resolve("f-1.log"),
                        "\0".repeat(99) + "\n2026-03-01T09:05:07.042Z cut sh");
        print(log, "new\n");
        assertEquals(List.of("cut sh", "new"), texts());

        Files.delete(file);
        print(log, "newer\n");
        assertEquals(List.of("newer"), texts());
    }

    @Test
    void shouldKeepTailsWhereNothingCanBeWritten() throws IOException {
        start(Files.createFile(directory.resolve("no-directory")), 1_000);
        log.begin(FIRST);
        print(log, "hello\n");
        write();

        assertEquals("hello\n", new String(log.end(FIRST), UTF_8));
        assertThrows(IOException.class, this::lines);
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

    /** Returns all lines of the function, the oldest first. */
    private List<LogLine> lines() throws IOException {
        logs.requireDirectory();
        logs.tellLeftOut("f", 1);
        final List<LogLine> lines = new ArrayList<>();
        for (final LinesBackwards file : logs.read("f", 1)) {
            try (file) {
                for (String text = file.next(); text != null; text = file.next()) {
                    lines.add(0, new LineFormat().parse("w", "f", text));
                }
            }
        }
        lines.removeIf(Objects::isNull);
        return lines;
    }

    private List<String> texts() throws IOException {
        return lines().stream().map(LogLine::text).toList();
    }

    private List<String> textsOf(final String invocationId) throws IOException {
        return lines().stream()
                .filter(line -> line.invocationId().equals(invocationId))
                .map(LogLine::text)
                .toList();
    }

    private List<String> names() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    @Test
    void shouldKeepControlCharactersOutOfTheFileAndRestoreThem() throws IOException {
        final String text = (char) 0x1B + "[31mred\rforged\t␛␢ü";
        log.begin(SECOND);
        print(log, text + "\n");
        write();

        assertEquals(
                "2027-01-15T08:00:00.000Z\t12\treq-b\t␛[31mred␍forged\t␢␛␢␢ü\n",
                Files.readString(directory.resolve("f-1.log")));
        assertEquals(List.of(text), textsOf("12"));
    }

    @Test
    void shouldCreateADeletedDirectoryAgain() throws IOException {
        Files.delete(directory);
        print(log, "one\n");
        write();

        assertEquals(List.of("f-1.log"), names());
    }

    @Test
    void shouldNeverWriteOnThePrintingThreadAndBoundWhatWaitsForASlowDisk() throws IOException {
        final byte[] line = ("x".repeat(1_023) + "\n").getBytes(UTF_8);
        long taken = 0;
        while (taken <= LogWriter.MAX_PENDING_BYTES && log.write(line, 0, line.length)) {
            taken += line.length;
            nowMs += 2;
        }
        assertEquals(List.of(), names());
        assertTrue(
                taken > FunctionLog.BURST_BYTES && taken <= LogWriter.MAX_PENDING_BYTES,
                taken + " bytes");
        assertTrue(logs.open("quiet", 2).write(line, 0, line.length));

        write();
        print(log, "again\n");
        write();
        final String file = Files.readString(directory.resolve("f-1.log"));
        assertTrue(
                file.contains("1024 bytes left out: the disk of the worker is too slow")
                        && file.endsWith("again\n"));
    }
}
