package io.berth.proof.replay;

import java.util.ArrayList;
import java.util.List;
import org.HdrHistogram.Histogram;

/**
 * Statistics for each minute of the trace, for plots. A call's outcome counts in the minute in
 * which the call finishes. Not thread safe.
 */
final class ReplayMinutes {
    private static final long HIGHEST_NS = 3_600_000_000_000L;

    /**
     * One minute's statistics. {@code rejected} counts every outcome but completion, and {@code
     * mostLateNs} is the generator's longest delay in sending a call.
     */
    record Minute(
            int sent,
            int completed,
            int rejected,
            int cold,
            long placementP50Ns,
            long placementP99Ns,
            long mostLateNs) {}

    private final List<Minute> minutes = new ArrayList<>();
    private final Histogram placements = new Histogram(1_000, HIGHEST_NS, 2);
    private final long minuteNs;
    private long endNs;
    private int sent;
    private int completed;
    private int rejected;
    private int cold;
    private long mostLateNs;

    /** {@code minuteNs} is the real time that one minute of the trace takes in the replay. */
    ReplayMinutes(final long minuteNs) {
        this.minuteNs = minuteNs;
        endNs = minuteNs;
    }

    void sent(final long lateNs) {
        sent++;
        mostLateNs = Math.max(mostLateNs, lateNs);
    }

    void placed(final long latencyNs, final boolean isCold) {
        placements.recordValue(Math.min(HIGHEST_NS, Math.max(0, latencyNs)));
        cold += isCold ? 1 : 0;
    }

    void ended(final boolean isCompleted) {
        completed += isCompleted ? 1 : 0;
        rejected += isCompleted ? 0 : 1;
    }

    /** Advances to this time after the replay's start, and closes the minutes that have passed. */
    void at(final long sinceStartNs) {
        while (sinceStartNs >= endNs) {
            close();
        }
    }

    /** Closes the current minute and starts the next. */
    void close() {
        minutes.add(
                new Minute(
                        sent,
                        completed,
                        rejected,
                        cold,
                        placements.getTotalCount() == 0 ? 0 : placements.getValueAtPercentile(50),
                        placements.getTotalCount() == 0 ? 0 : placements.getValueAtPercentile(99),
                        mostLateNs));
        placements.reset();
        sent = 0;
        completed = 0;
        rejected = 0;
        cold = 0;
        mostLateNs = 0;
        endNs += minuteNs;
    }

    /** Returns the closed minutes in order. */
    List<Minute> list() {
        return List.copyOf(minutes);
    }
}
