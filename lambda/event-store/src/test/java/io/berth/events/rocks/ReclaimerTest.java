package io.berth.events.rocks;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.code.FileTrees;
import io.berth.events.Counts;
import io.berth.events.EventState;
import io.berth.events.InvokeConfig;
import io.berth.events.NewEvent;
import io.berth.events.Outcome;
import io.berth.events.RetryPolicy;
import io.berth.events.StoreLimits;
import io.berth.events.Target;
import io.berth.events.state.Command;
import io.berth.events.state.Event;
import io.berth.events.state.EventMachine;
import io.berth.events.state.Keys;
import io.berth.events.state.LogEntry;
import io.berth.events.state.QueueMessage;
import io.berth.events.state.RunResult;
import io.berth.node.disk.DamageException;
import io.berth.node.storage.Checkpoints;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReclaimerTest {
    private static final Target FUNCTION = Target.of("shop", "f");
    private static final int MB = 1 << 20;
    private static final long NEEDED = 512 * MB;
    private static final long AMPLE = 10 * NEEDED;

    @TempDir static Path library;
    @TempDir private Path nodeDir;
    private final List<NewEvent> events = new ArrayList<>();
    private final List<String> losses = new ArrayList<>();
    private StateFiles files;
    private EventMachine machine;
    private long position;
    private long nowMs;
    private int format = LogEntry.FORMAT;

    @BeforeAll
    static void loadLibrary() throws IOException {
        RocksStore.loadLibrary(library);
    }

    @BeforeEach
    void open() throws IOException {
        files = new StateFiles(nodeDir, position == 0 ? StateFiles.EMPTY : position);
        machine = new EventMachine(files.store());
    }

    @AfterEach
    void close() {
        files.close();
    }

    private void apply(final Command command) {
        assertEquals(
                List.of(Outcome.OK),
                machine.apply(new LogEntry(format, 0, nowMs, nowMs, List.of(command))));
    }

    private void accept(final int count, final int length) throws IOException {
        for (int i = 0; i < count; i++) {
            final NewEvent event =
                    NewEvent.of(
                            FUNCTION,
                            Arrays.copyOf(("event " + i + '.').getBytes(ISO_8859_1), length));
            events.add(event);
            apply(new Command.Accept(event));
        }
        snapshot();
    }

    private void cancel(final List<NewEvent> ended) {
        ended.forEach(event -> apply(new Command.Cancel("shop", event.id())));
        events.removeAll(Set.copyOf(ended));
    }

    private void snapshot() throws IOException {
        files.checkpoint(++position);
        FileTrees.delete(Checkpoints.at(nodeDir, position - 2));
    }

    /**
     * Takes steps and the snapshots that they ask for, and returns the most disk space that was in
     * use.
     */
    private long settle(final long freeBytes, final String damage) throws IOException {
        long most = 0;
        for (int i = 0; i < 20; i++) {
            final boolean needsSnapshot = files.reclaimer().step(freeBytes, NEEDED, damage);
            most = Math.max(most, usedMb());
            if (needsSnapshot) {
                snapshot();
            }
        }
        assertFalse(files.reclaimer().step(freeBytes, NEEDED, damage));
        return most;
    }

    /** Counts each payload file once, however many links it has. */
    private long usedMb() throws IOException {
        final List<Path> directories =
                new ArrayList<>(FileTrees.list(nodeDir.resolve(Checkpoints.DIRECTORY)));
        directories.add(nodeDir.resolve("state"));
        final Map<Path, Long> lengths = new HashMap<>();
        for (final Path directory : directories) {
            filesIn(directory, ".blob")
                    .forEach(
                            file ->
                                    lengths.merge(
                                            file.getFileName(), file.toFile().length(), Math::max));
        }
        return lengths.values().stream().mapToLong(Long::longValue).sum() / MB;
    }

    private static List<Path> filesIn(final Path directory, final String suffix)
            throws IOException {
        return FileTrees.list(directory).stream()
                .filter(file -> file.toString().endsWith(suffix))
                .toList();
    }

    private Event row(final NewEvent event) {
        return machine.view().find("shop", event.id());
    }

    private void assertOnlyThesePayloadsSurviveARestart() throws IOException {
        close();
        open();
        Checkpoints.scrub(nodeDir, () -> {});
        events.forEach(
                event -> assertArrayEquals(event.payload(), machine.view().payload(row(event))));
        assertEquals(
                events.size(),
                files.store().keys(Keys.payload(0), Keys.payload(Long.MAX_VALUE), 10_000).size());
    }

    private NewEvent damage(final int index) throws IOException {
        final Path file = filesIn(nodeDir.resolve("state"), ".blob").get(0);
        Files.writeString(
                file,
                Files.readString(file, ISO_8859_1)
                        .replace("event " + index + '.', "Event " + index + '.'),
                ISO_8859_1);
        return events.remove(index);
    }

    @Test
    void shouldFreeTheFilesOfABacklogWithoutFurtherWrites() throws IOException {
        accept(40, MB);
        settle(NEEDED - 1, "");
        assertEquals(List.of(40L, 1L), List.of(usedMb(), position));

        cancel(events);
        settle(NEEDED - 1, "");

        assertEquals(List.of(0L, 3L), List.of(usedMb(), position));
    }

    @Test
    @Tag("long")
    void shouldMoveTheFewPayloadsThatKeepAllFiles() throws IOException {
        accept(40, MB);
        cancel(events.stream().filter(event -> row(event).number() % 8 != 0).toList());

        settle(AMPLE, "");

        assertEquals(5, usedMb());
        assertOnlyThesePayloadsSurviveARestart();
    }

    @Test
    @Tag("long")
    void shouldMoveManyPayloadsOnlyOnALowDiskAndWithinItsFreeSpace() throws IOException {
        accept(70, MB);
        cancel(events.stream().filter(event -> row(event).number() % 2 == 0).skip(1).toList());
        settle(AMPLE, "");
        assertEquals(70, usedMb());

        final long most = settle(30 * MB, "");

        assertTrue(most < 70 + 30, most + " MB");
        assertEquals(36, usedMb());
        assertOnlyThesePayloadsSurviveARestart();
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 4_000})
    void shouldLoseOnlyTheDamagedPayloadAndReplaceItsFile(final int length) throws IOException {
        files.reclaimer().dropDamagedPayloads(losses::add);
        accept(50, length);

        assertNull(machine.view().payload(row(damage(20))));
        settle(AMPLE, "");

        assertEquals(1, losses.size());
        assertOnlyThesePayloadsSurviveARestart();
    }

    @Test
    void shouldReplaceAFileThatOnlyAScrubHasRead() throws IOException {
        files.reclaimer().dropDamagedPayloads(losses::add);
        accept(50, 100);
        damage(49);
        damage(0);

        settle(
                AMPLE,
                assertThrows(DamageException.class, () -> Checkpoints.scrub(nodeDir, () -> {}))
                        .getMessage());

        assertEquals(2, losses.size());
        assertOnlyThesePayloadsSurviveARestart();
    }

    @Test
    void shouldNotBringBackAPayloadThatIsDeletedDuringAPass() throws IOException {
        files.reclaimer().dropDamagedPayloads(losses::add);
        accept(1_000, 100);
        final List<NewEvent> ended = List.copyOf(events.subList(10, 1_000));

        final CompletableFuture<Void> deletions = CompletableFuture.runAsync(() -> cancel(ended));
        do {
            files.reclaimer()
                    .step(AMPLE, NEEDED, filesIn(nodeDir.resolve("state"), ".blob").toString());
        } while (!deletions.isDone());
        deletions.join();
        snapshot();

        assertOnlyThesePayloadsSurviveARestart();
    }

    @Test
    void shouldNotTakeADamagedTableForADamagedPayload() throws IOException {
        files.reclaimer().dropDamagedPayloads(losses::add);
        accept(1, 100);
        for (final Path table : filesIn(nodeDir.resolve("state"), ".sst")) {
            final byte[] bytes = Files.readAllBytes(table);
            bytes[5] ^= 1;
            Files.write(table, bytes);
        }

        assertTrue(
                assertThrows(StoreFailure.class, () -> files.store().get(Keys.payload(1)))
                        .isDamage());
        assertEquals(List.of(), losses);
    }

    @Test
    void shouldNameTheDamageInTheDeadLetterOfAnEventThatExpires() throws IOException {
        files.reclaimer().dropDamagedPayloads(losses::add);
        apply(new Command.SetDeadLetter(FUNCTION, "arn:aws:sqs:eu-west-1:000000000000:letters"));
        accept(1, 100);
        damage(0);

        nowMs = TimeUnit.HOURS.toMillis(7);
        apply(new Command.Sweep(10));

        final Event letter =
                machine.view().next(Target.of("shop", "@letters"), 1, number -> false).get(0);
        final QueueMessage message = QueueMessage.read(machine.view().payload(letter));
        assertEquals("{}", message.body());
        assertTrue(message.attributes().get("ErrorMessage").contains("damaged"), message::toString);
    }

    @Test
    void shouldFailAnEventWhosePayloadIsLostAtOnce() throws IOException {
        accept(1, 100);
        apply(new Command.Begin(1, 1));
        apply(new Command.End(1, 1, 1, RunResult.ofLostPayload()));

        final Event event = row(events.get(0));
        assertEquals(
                List.of(EventState.FAILED, "PayloadDamaged"),
                List.of(event.state(), event.condition()));
    }

    @Test
    void shouldDeleteTheLinksOfAnInterruptedBackupAtAStart() throws IOException {
        final Path scratch = Files.createDirectory(nodeDir.resolve(".backup-1"));
        final Path operators = Files.createDirectory(nodeDir.resolve("backup-1"));

        close();
        open();

        assertEquals(List.of(false, true), List.of(Files.exists(scratch), Files.exists(operators)));
    }

    /** If a replay accepted the refused event, the later entries would name the wrong events. */
    @ParameterizedTest
    @ValueSource(strings = {"", "failures", "arn:aws:sqs:eu-west-1:000000000000:records"})
    void shouldDecideAsBeforeWhenTheLogIsReplayedOverADamagedPayload(final String destination)
            throws IOException {
        format = LogEntry.formatOf(4);
        apply(new Command.SetLimits(new StoreLimits(100 * MB, MB, 80, 1_000)));
        apply(
                destination.isEmpty()
                        ? new Command.SetDeadLetter(
                                FUNCTION, "arn:aws:sqs:eu-west-1:000000000000:letters")
                        : new Command.PutConfig(
                                new InvokeConfig(
                                        FUNCTION, RetryPolicy.DEFAULT, "", destination, 0)));
        accept(1, MB / 2);
        final LogEntry entry =
                new LogEntry(
                        format,
                        0,
                        0,
                        0,
                        List.of(
                                new Command.Begin(1, 1),
                                new Command.End(
                                        1, 1, 1, RunResult.of(RunResult.Kind.NO_FUNCTION, "")),
                                new Command.Accept(NewEvent.of(FUNCTION, new byte[1]))));
        final List<Outcome> outcomes = List.of(Outcome.OK, Outcome.OK, Outcome.TENANT_FULL);
        assertEquals(outcomes, machine.apply(entry));
        final Counts counts = machine.view().counts("shop");
        assertTrue(counts.bytes() > MB / 2 + files.store().get(Keys.payload(2)).length);

        close();
        open();
        files.reclaimer().dropDamagedPayloads(losses::add);
        damage(0);

        assertEquals(outcomes, machine.apply(entry));
        assertEquals(counts, machine.view().counts("shop"));
        assertEquals(1, losses.size());
    }
}
