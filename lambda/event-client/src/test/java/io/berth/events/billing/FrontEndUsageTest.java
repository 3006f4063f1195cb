package io.berth.events.billing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.control.activity.CallStats;
import io.berth.control.activity.FunctionVersion;
import io.berth.control.activity.Increment;
import io.berth.events.EventStoreException;
import io.berth.events.Outcome;
import io.berth.events.usage.UsageReport;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class FrontEndUsageTest {
    private final List<UsageReport> received = new CopyOnWriteArrayList<>();
    private final List<String> log = new CopyOnWriteArrayList<>();

    /** The store takes every report, but the first responses never arrive. */
    private FrontEndUsage losingResponses(final int count) {
        return new FrontEndUsage(
                report -> {
                    received.add(report);
                    if (received.size() <= count) {
                        throw new EventStoreException(Outcome.UNKNOWN, "the leader has changed");
                    }
                },
                log::add);
    }

    private static List<Increment> requests(final long count) {
        return List.of(
                new Increment(
                        new FunctionVersion("shop", "model", 0),
                        1,
                        new CallStats(count, 0, 0, 0, 0, count, 0, 0, new long[] {count})));
    }

    /** Adds up the highest total of each meter, as the store does. */
    private long stored() {
        final Map<UUID, Long> highest = new HashMap<>();
        for (final UsageReport report : received) {
            report.totals()
                    .forEach(
                            one ->
                                    highest.merge(
                                            report.meter(), one.usage().requests(), Math::max));
        }
        return highest.values().stream().mapToLong(Long::longValue).sum();
    }

    @Test
    void shouldCountEachRequestOnceAcrossRetriesAndAStop() {
        final FrontEndUsage usage = losingResponses(3);

        usage.add(requests(5), false);
        usage.add(requests(2), true);

        assertEquals(7, stored());
        assertEquals(UsageReport.End.COMPLETE, received.get(received.size() - 1).end());
        assertEquals(List.of(), log);
    }

    @Test
    void shouldReportNothingWithoutRequests() {
        final FrontEndUsage usage = losingResponses(0);

        usage.add(List.of(), false);
        usage.add(List.of(), true);

        assertEquals(List.of(), received);
    }

    @Test
    void shouldWarnIfItStopsWhileTheStoreIsDown() {
        losingResponses(Integer.MAX_VALUE).add(requests(1), true);

        assertTrue(log.get(0).contains("may lack the last requests"), log.toString());
    }
}
