package io.berth.proof.soak;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.berth.client.protocol.ClientEnd;
import io.berth.client.protocol.EndReason;
import io.berth.proof.load.LoadCall;
import io.berth.proof.load.LoadInterval;
import io.berth.schemas.protocol.PlacementKind;
import java.io.FileNotFoundException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.HdrHistogram.EncodableHistogram;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.HistogramLogReader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class IntervalLogTest {
    private static final long MS = 1_000_000;

    private final IntervalMeter meter = new IntervalMeter(1_000 * MS, 3_000 * MS);

    private void call(
            final long startMs, final PlacementKind kind, final long placedMs, final long endedMs) {
        meter.record(
                new LoadCall(
                        0,
                        ClientEnd.RAN,
                        EndReason.NONE,
                        kind,
                        startMs * MS,
                        (startMs + placedMs) * MS,
                        (startMs + endedMs) * MS,
                        0,
                        0,
                        1,
                        kind == PlacementKind.WARM ? LoadCall.Route.BOOKED : LoadCall.Route.LOGGED),
                (startMs + endedMs) * MS);
    }

    @Test
    void shouldWriteWhatTheReaderOfTheLibraryReads(@TempDir final Path directory)
            throws FileNotFoundException {
        final Path file = directory.resolve("soak.hlog");
        try (IntervalLog log = new IntervalLog(file, "a test", 1_000_000)) {
            call(0, PlacementKind.WARM, 1, 3);
            call(0, PlacementKind.COLD, 50, 60);
            call(1_000, PlacementKind.WARM, 2, 4);
            // The collector is late, which must not move a call into another interval.
            meter.collect(tally -> log.add(0, 1_000, tally));
            meter.collect(tally -> log.add(1_000, 2_000, tally));
        }
        final HistogramLogReader reader = new HistogramLogReader(file.toFile());
        check(reader.nextIntervalHistogram(), "total", 2, 60);
        check(reader.nextIntervalHistogram(), "placement", 2, 50);
        check(reader.nextIntervalHistogram(), "booked", 1, 3);
        check(reader.nextIntervalHistogram(), "logged", 1, 60);
        check(reader.nextIntervalHistogram(), "total", 1, 4);
        check(reader.nextIntervalHistogram(), "placement", 1, 2);
        check(reader.nextIntervalHistogram(), "booked", 1, 4);
        check(reader.nextIntervalHistogram(), "logged", 0, 0);
        assertNull(reader.nextIntervalHistogram());
    }

    private static void check(
            final EncodableHistogram read, final String tag, final long count, final long maxMs) {
        final Histogram histogram = (Histogram) read;
        assertEquals(tag, histogram.getTag());
        assertEquals(count, histogram.getTotalCount());
        assertEquals(maxMs, histogram.getMaxValue() / 1e6, 0.1);
        assertEquals(1_000, histogram.getEndTimeStamp() - histogram.getStartTimeStamp());
    }

    @Test
    void shouldCountEachCallInOneInterval() {
        call(0, PlacementKind.WARM, 1, 3);
        call(0, PlacementKind.COLD, 50, 60);
        meter.record(
                new LoadCall(
                        2,
                        ClientEnd.NOT_RUN,
                        EndReason.DEADLINE,
                        PlacementKind.NONE,
                        0,
                        LoadCall.NEVER,
                        5 * MS,
                        0,
                        0,
                        1),
                5 * MS);
        final LoadInterval first = collect(0, 2_000 * MS, 5, 1);
        assertEquals(5, first.sent());
        assertEquals(2.5, first.sentPerS());
        assertEquals(2, first.completed());
        assertEquals(1, first.rejected());
        assertEquals(60_000, first.maxUs(), 60);
        assertEquals(1, first.elections());
        final LoadInterval second = collect(2_000 * MS, 3_000 * MS, 0, 0);
        assertEquals(0, second.sent());
        assertEquals(0, second.completed());
        assertEquals(0, second.maxUs());
        assertEquals(0, second.elections());
    }

    @Test
    void shouldCountAStragglerInTheLastInterval() {
        call(2_900, PlacementKind.WARM, 1, 5_000);

        assertEquals(
                List.of(0, 0, 1),
                Stream.generate(() -> collect(0, MS, 0, 0).completed())
                        .limit(meter.count())
                        .toList());
    }

    private LoadInterval collect(
            final long fromNs, final long toNs, final int sent, final long elections) {
        final List<LoadInterval> summary = new ArrayList<>();
        meter.collect(tally -> summary.add(tally.summary(fromNs, toNs, sent, elections)));
        return summary.get(0);
    }
}
