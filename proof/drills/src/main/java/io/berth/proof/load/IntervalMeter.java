package io.berth.proof.load;

import io.berth.client.protocol.ClientEnd;
import io.berth.client.protocol.EndReason;
import io.berth.schemas.protocol.PlacementKind;
import java.util.function.Consumer;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.SingleWriterRecorder;

/**
 * Splits a running load's statistics into intervals. The load's thread records calls, and one other
 * thread collects each interval.
 */
public final class IntervalMeter implements Consumer<LoadCall> {
    private static final long LOWEST_NS = 1_000;
    private static final long HIGHEST_NS = 3_600_000_000_000L;
    private static final int DIGITS = 3;
    private static final double NS_PER_US = 1e3;
    private static final double NS_PER_S = 1e9;

    private final SingleWriterRecorder totals =
            new SingleWriterRecorder(LOWEST_NS, HIGHEST_NS, DIGITS);
    private final SingleWriterRecorder placements =
            new SingleWriterRecorder(LOWEST_NS, HIGHEST_NS, DIGITS);

    // Written by the load's thread alone.
    private volatile int completed;
    private volatile int cold;
    private volatile int placed;
    private volatile int rejected;
    private volatile int lost;

    // Used only by the thread that collects intervals.
    private Histogram total;
    private Histogram placement;
    private int takenSent;
    private int takenCompleted;
    private int takenCold;
    private int takenPlaced;
    private int takenRejected;
    private int takenLost;
    private long takenElections;

    @Override
    public void accept(final LoadCall call) {
        if (call.isPlaced()) {
            placements.recordValue(bounded(call.placedNs() - call.startNs()));
            placed++;
            if (call.kind() == PlacementKind.COLD) {
                cold++;
            }
        }
        if (call.isOk()) {
            totals.recordValue(bounded(call.lengthNs()));
            completed++;
        } else if (call.end() == ClientEnd.UNKNOWN || call.reason() == EndReason.WORKER_LOST) {
            lost++;
        } else if (call.end() == ClientEnd.NOT_RUN) {
            rejected++;
        }
    }

    private static long bounded(final long latencyNs) {
        return Math.min(HIGHEST_NS, Math.max(0, latencyNs));
    }

    /**
     * Returns what was recorded since the previous call.
     *
     * @param fromNs the interval's start, relative to the start of the measurement.
     * @param sent the total number of calls made so far.
     * @param elections the total number of elections so far.
     */
    public LoadInterval take(
            final long fromNs, final long toNs, final int sent, final long elections) {
        total = totals.getIntervalHistogram(total);
        placement = placements.getIntervalHistogram(placement);
        final int nowCompleted = completed;
        final int nowCold = cold;
        final int nowPlaced = placed;
        final int nowRejected = rejected;
        final int nowLost = lost;
        final LoadInterval interval =
                new LoadInterval(
                        fromNs / NS_PER_S,
                        (toNs - fromNs) / NS_PER_S,
                        sent - takenSent,
                        nowCompleted - takenCompleted,
                        nowCold - takenCold,
                        nowPlaced - takenPlaced,
                        nowRejected - takenRejected,
                        nowLost - takenLost,
                        us(total, 50),
                        us(total, 99),
                        us(total, 100),
                        us(placement, 99),
                        elections - takenElections);
        takenSent = sent;
        takenCompleted = nowCompleted;
        takenCold = nowCold;
        takenPlaced = nowPlaced;
        takenRejected = nowRejected;
        takenLost = nowLost;
        takenElections = elections;
        return interval;
    }

    /** Latencies of completed calls in the interval taken last. */
    public Histogram total() {
        return total;
    }

    /** Latencies until placed in the interval taken last. */
    public Histogram placement() {
        return placement;
    }

    /** Returns a percentile of a nanosecond histogram in microseconds, or 0 if it is empty. */
    public static long us(final Histogram histogram, final double percent) {
        return histogram.getTotalCount() == 0
                ? 0
                : Math.round(histogram.getValueAtPercentile(percent) / NS_PER_US);
    }
}
