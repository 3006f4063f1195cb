package io.berth.events.state;

import static io.berth.events.usage.UsageRow.HOUR_MS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.events.Outcome;
import io.berth.events.Page;
import io.berth.events.usage.Usage;
import io.berth.events.usage.UsageGap;
import io.berth.events.usage.UsageReport;
import io.berth.events.usage.UsageReport.End;
import io.berth.events.usage.UsageRow;
import io.berth.events.wire.Cbor;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class UsageTableTest {
    private static final long NOW_MS = 500_000 * HOUR_MS;
    private static final UUID METER = new UUID(-1, -1);

    private final MemoryStore store = new MemoryStore();
    private final Rows rows = new Rows(store);
    private UsageTable table = new UsageTable(rows, UsageTable.MAX_ROWS);

    @BeforeEach
    void setClock() {
        rows.wallMs = NOW_MS;
    }

    private static UsageReport report(
            final UUID meter,
            final long hourMs,
            final End end,
            final String tenant,
            final String function,
            final long requests) {
        return new UsageReport(
                meter,
                "worker-0",
                hourMs,
                hourMs + requests,
                end,
                List.of(
                        new UsageReport.Total(
                                tenant,
                                function,
                                new Usage(requests, 2 * requests, 3 * requests, 4 * requests, 0))));
    }

    private Outcome count(final String tenant, final String function, final long hourMs) {
        return table.report(report(UUID.randomUUID(), hourMs, End.COMPLETE, tenant, function, 1));
    }

    private List<UsageRow> read(final String tenant, final long fromMs, final long toMs) {
        final List<UsageRow> all = new ArrayList<>();
        String cursor = "";
        do {
            final Page<UsageRow> page = table.read(tenant, fromMs, toMs, cursor);
            all.addAll(page.items());
            cursor = page.next();
        } while (!cursor.isEmpty());
        return all;
    }

    private List<UsageRow> readAll() {
        return read("", 0, Long.MAX_VALUE);
    }

    @Test
    void shouldCountEachCallOnceHoweverReportsAreLostRepeatedAndReordered() {
        for (int seed = 0; seed < 100; seed++) {
            final Random random = new Random(seed);
            final List<UsageReport> sent = new ArrayList<>();
            long expected = 0;
            for (int worker = 0; worker < 3; worker++) {
                final UUID meter = new UUID(random.nextLong(), random.nextLong());
                long total = 0;
                for (int i = 0; i < 10; i++) {
                    total += random.nextInt(50);
                    sent.addAll(
                            Collections.nCopies(
                                    random.nextInt(3),
                                    report(meter, NOW_MS, End.RUNNING, "t" + seed, "f", total)));
                }
                sent.add(report(meter, NOW_MS, End.COMPLETE, "t" + seed, "f", total));
                expected += total;
            }
            Collections.shuffle(sent, random);
            sent.forEach(table::report);

            assertEquals(
                    List.of(
                            new UsageRow(
                                    "t" + seed,
                                    "f",
                                    NOW_MS,
                                    new Usage(
                                            expected,
                                            2 * expected,
                                            3 * expected,
                                            4 * expected,
                                            0))),
                    read("t" + seed, NOW_MS, NOW_MS + 1));
        }
        assertEquals(List.of(), table.gaps(0, Long.MAX_VALUE, NOW_MS + HOUR_MS));
    }

    @Test
    void shouldReportAKilledOrSilentWorkerAsAGap() {
        table.report(report(METER, NOW_MS, End.RUNNING, "shop", "f", 7));
        final List<UsageGap> gap = List.of(new UsageGap("worker-0", NOW_MS + 7));

        assertEquals(List.of(), table.gaps(NOW_MS, NOW_MS + 1, NOW_MS + UsageReport.HEARTBEAT_MS));
        assertEquals(gap, table.gaps(NOW_MS, NOW_MS + 1, NOW_MS + UsageTable.SILENT_MS));
        table.report(report(METER, NOW_MS, End.KILLED, "shop", "f", 7));
        table.report(report(METER, NOW_MS, End.RUNNING, "shop", "f", 5));
        assertEquals(gap, table.gaps(NOW_MS, NOW_MS + 1, NOW_MS));
        assertEquals(List.of(), table.gaps(0, NOW_MS, NOW_MS));
    }

    @Test
    void shouldPageThroughOneTenantOrAllWithinThePeriod() {
        for (final String tenant : List.of("a", "ab", "b")) {
            for (int function = 0; function < 300; function++) {
                for (int hour = 0; hour < 4; hour++) {
                    count(tenant, "f" + function, NOW_MS - hour * HOUR_MS);
                }
            }
        }
        final List<UsageRow> all = read("", NOW_MS - 2 * HOUR_MS, NOW_MS);

        assertEquals(1_800, Set.copyOf(all).size());
        assertEquals(1_800, all.size());
        assertEquals(all.subList(0, 600), read("a", NOW_MS - 2 * HOUR_MS, NOW_MS));
        assertEquals(List.of(), read("a", NOW_MS + 1, Long.MAX_VALUE));
    }

    @Test
    void shouldRefuseAReportOfAForgottenMeterEvenIfTheClockGoesBack() {
        final UsageReport report = report(METER, NOW_MS, End.COMPLETE, "shop", "f", 5);
        table.report(report);
        pass(49);
        rows.wallMs = NOW_MS;

        assertNull(rows.get(Keys.usageTotal(NOW_MS, METER, "shop", "f"), Usage.class));
        assertEquals(Outcome.CONFLICT, table.report(report));
        assertEquals(5, readAll().get(0).usage().requests());
    }

    private void pass(final long hours) {
        for (int hour = 0; hour < hours; hour++) {
            rows.wallMs += HOUR_MS;
            rows.nowMs += HOUR_MS;
            table.add(List.of());
        }
    }

    @Test
    void shouldKeepThirteenMonthsAndThenLeaveNothing() {
        table.report(report(METER, NOW_MS, End.KILLED, "shop", "f", 5));
        pass(UsageTable.KEPT_MS / HOUR_MS);
        assertEquals(1, readAll().size());
        assertEquals(1, table.gaps(0, Long.MAX_VALUE, rows.wallMs).size());

        pass(1);
        for (final char letter : "guvw".toCharArray()) {
            final byte[] prefix = {(byte) letter};
            assertEquals(List.of(), rows.keys(prefix, Keys.end(prefix), 1));
        }
        assertEquals(0, rows.get(Keys.usageBook(), UsageTable.Book.class).rows());
    }

    @Test
    void shouldKeepTheHistoryWhenTheClockJumpsYearsAhead() {
        count("shop", "f", NOW_MS);
        rows.wallMs += 20_000 * HOUR_MS;
        pass(3);
        rows.wallMs = NOW_MS;

        assertEquals(Outcome.OK, count("shop", "f", NOW_MS));
        assertEquals(2, readAll().get(0).usage().requests());
    }

    @Test
    void shouldKeepATenantsTotalWhenTheHistoryIsFull() {
        table = new UsageTable(rows, 1);
        List.of("a", "b", "c", "a").forEach(function -> count("shop", function, NOW_MS));

        assertEquals(
                List.of("(other) 2", "a 2"),
                readAll().stream()
                        .map(row -> row.function() + " " + row.usage().requests())
                        .toList());
    }

    @Test
    void shouldStoreARowInTheDocumentedSize() {
        final String tenant = "t".repeat(16);
        final String function = "f".repeat(32);
        final long big = 1L << 40;
        final UsageRow row =
                new UsageRow(tenant, function, NOW_MS, new Usage(big, big, big, big, big));

        assertTrue(Keys.usage(tenant, NOW_MS, function).length + Cbor.write(row).length <= 250);
    }
}
