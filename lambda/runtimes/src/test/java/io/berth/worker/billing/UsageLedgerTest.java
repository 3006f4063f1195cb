package io.berth.worker.billing;

import static io.berth.events.usage.UsageRow.HOUR_MS;
import static io.berth.worker.usage.Counted.calls;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.berth.events.EventStoreException;
import io.berth.events.Outcome;
import io.berth.events.billing.UsageLedger;
import io.berth.events.usage.Usage;
import io.berth.events.usage.UsageReport;
import io.berth.events.usage.UsageReport.End;
import io.berth.events.usage.UsageRow;
import io.berth.schemas.payload.RunEnd;
import io.berth.worker.usage.Counted;
import io.berth.worker.usage.Metering;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UsageLedgerTest {
    private UsageLedger ledger = new UsageLedger("worker-0", List.of());

    private List<UsageReport> sendAll() {
        final List<UsageReport> sent = new ArrayList<>();
        for (UsageReport report = ledger.next(); report != null; report = ledger.next()) {
            sent.add(report);
            ledger.acknowledge(report);
        }
        return sent;
    }

    @Test
    void shouldReportRunningTotalsOfAllVersionsUntilTheNewestIsAcknowledged() {
        ledger.add(calls("f", 0, 3), 10);
        final UsageReport slow = ledger.next();
        ledger.add(calls("f", 1, 2), 20);
        ledger.acknowledge(slow);

        assertEquals(new Usage(5, 10_000, 5_120, 14, 0), ledger.next().totals().get(0).usage());
        assertEquals(1, sendAll().size());
    }

    @Test
    void shouldKeepTheHoursApartWhileTheStoreIsDown() {
        ledger.add(calls("f", 0, 3), HOUR_MS - 1);
        ledger.add(calls("f", 0, 2), HOUR_MS);

        assertEquals(
                List.of("0 COMPLETE 3", HOUR_MS + " RUNNING 2"),
                sendAll().stream()
                        .map(
                                one ->
                                        one.hourMs()
                                                + " "
                                                + one.end()
                                                + " "
                                                + one.totals().get(0).usage().requests())
                        .toList());
    }

    @Test
    void shouldLetASuccessorSendWhatAKilledWorkerHasLeft(@TempDir final Path directory) {
        final List<String> warnings = new ArrayList<>();
        final UsageFile file = new UsageFile(directory.resolve("usage"), warnings::add);
        for (int function = 0; function <= UsageReport.MAX_TOTALS; function++) {
            ledger.add(calls("f" + function, 0, 1), 10);
        }
        final UUID meter = ledger.next().meter();
        file.write(ledger.outstanding());
        ledger = new UsageLedger("worker-0", file.read("worker-0"));

        assertEquals(
                List.of(meter + " RUNNING " + UsageReport.MAX_TOTALS, meter + " KILLED 1"),
                sendAll().stream()
                        .map(one -> one.meter() + " " + one.end() + " " + one.totals().size())
                        .toList());
        assertEquals(List.of(), ledger.outstanding());
        assertEquals(List.of(), warnings);
    }

    @Test
    void shouldKeepADamagedFileAndReportAGap(@TempDir final Path directory) throws IOException {
        final List<String> warnings = new ArrayList<>();
        final Path path = Files.writeString(directory.resolve("usage"), "damaged");
        final long hourMs = UsageRow.hourOf(System.currentTimeMillis()) - 3 * HOUR_MS;
        Files.setLastModifiedTime(path, FileTime.fromMillis(hourMs + 5_000));
        final UsageFile file = new UsageFile(path, warnings::add);

        ledger = new UsageLedger("worker-0", file.read("worker-0"));
        file.write(ledger.outstanding());
        final List<UsageReport> sent = sendAll();
        file.write(ledger.outstanding());

        assertEquals(
                List.of("worker-0 KILLED " + hourMs),
                sent.stream()
                        .map(one -> one.worker() + " " + one.end() + " " + one.hourMs())
                        .toList());
        final File[] kept = directory.toFile().listFiles();
        assertEquals(1, kept.length);
        assertEquals("damaged", Files.readString(kept[0].toPath()));
        assertEquals(1, warnings.size());
    }

    @Test
    void shouldWarnOnceAndKeepTheOldFileWhileItCannotWrite(@TempDir final Path directory)
            throws IOException {
        final List<String> warnings = new ArrayList<>();
        final UsageFile file = new UsageFile(directory.resolve("usage"), warnings::add);
        ledger.add(calls("f", 0, 1), 10);
        final List<UsageReport> written = ledger.outstanding();
        file.write(written);
        Files.createDirectory(directory.resolve("usage.new"));
        ledger.add(calls("f", 0, 1), 20);
        file.write(ledger.outstanding());
        file.write(ledger.outstanding());

        assertEquals(1, warnings.size());
        assertEquals(written, file.read("worker-0").subList(0, 1));
        assertEquals(2, ledger.next().totals().get(0).usage().requests());
    }

    @Test
    void shouldReportAGapForEachHourThatItsPredecessorCouldNotSave(@TempDir final Path directory)
            throws IOException {
        final long hourMs = UsageRow.hourOf(System.currentTimeMillis()) - 3 * HOUR_MS;
        final Path obstacle = Files.createDirectory(directory.resolve("usage.new"));
        final UsageFile full = new UsageFile(directory.resolve("usage"), warning -> {});
        ledger.add(calls("f", 0, 1), hourMs - HOUR_MS);
        full.write(ledger.outstanding());
        ledger.add(calls("f", 0, 1), hourMs);
        sendAll();
        ledger.add(calls("f", 0, 1), hourMs);
        ledger.add(calls("f", 0, 1), hourMs + HOUR_MS);
        full.write(ledger.outstanding());
        Files.delete(obstacle);

        final UsageFile file = new UsageFile(directory.resolve("usage"), warning -> {});
        ledger = new UsageLedger("worker-0", file.read("worker-0"));

        assertEquals(
                List.of("KILLED " + hourMs, "KILLED " + (hourMs + HOUR_MS)),
                sendAll().stream().map(one -> one.end() + " " + one.hourMs()).toList());
        file.write(ledger.outstanding());
        assertEquals(List.of(), List.of(directory.toFile().list()));
    }

    @Test
    void shouldReportAGapIfItCannotCreateFilesAtItsStart(@TempDir final Path directory)
            throws IOException {
        Files.createDirectory(directory.resolve("usage.new"));

        final List<UsageReport> left =
                new UsageFile(directory.resolve("usage"), warning -> {}).read("worker-0");

        assertEquals(List.of(End.KILLED), left.stream().map(UsageReport::end).toList());
    }

    @Test
    void shouldHoldOnlyWhatTheStoreWouldStillAccept() {
        for (int hour = 0; hour < 100; hour++) {
            ledger.add(calls("f", 0, 1), hour * HOUR_MS);
        }

        assertEquals(49, ledger.outstanding().size());
    }

    @Test
    void shouldRetryUntilTheStoreRespondsAndEndWithACompleteReport(@TempDir final Path directory)
            throws InterruptedException {
        final AtomicInteger attempts = new AtomicInteger();
        final BlockingQueue<UsageReport> stored = new LinkedBlockingQueue<>();
        final Path file = directory.resolve("usage");
        try (Metering metering =
                new Metering(
                        new UsageRecorder(
                                "worker-0",
                                file,
                                report -> {
                                    if (attempts.incrementAndGet() == 1) {
                                        throw new EventStoreException(Outcome.UNKNOWN, "no leader");
                                    }
                                    stored.add(report);
                                },
                                warning -> {}))) {
            metering.tallies().open(Counted.start("f", "shop")).onRan(RunEnd.COMPLETED, 1);
            Counted.flush(metering.tallies());
            assertEquals(1, stored.poll(30, TimeUnit.SECONDS).totals().get(0).usage().requests());
        }

        assertEquals(End.COMPLETE, List.copyOf(stored).get(stored.size() - 1).end());
        assertFalse(Files.exists(file));
    }
}
