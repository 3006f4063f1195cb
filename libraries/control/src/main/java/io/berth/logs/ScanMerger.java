package io.berth.logs;

import java.util.LongSummaryStatistics;
import java.util.Map;

/**
 * Merges the workers' responses to a {@link LogScan}. Tools that follow a log ask again from the
 * time of the last line that they got, so a line is held back until every worker's clock has passed
 * it. Not thread-safe.
 */
public final class ScanMerger {
    /** A worker whose clock is further behind the node's no longer holds back the others' lines. */
    private static final long MAX_CLOCK_LAG_MS = 10_000;

    private final SliceBuilder slice;
    private final long nowMs;
    private final LongSummaryStatistics sealedMs = new LongSummaryStatistics();

    /** {@code nowMs} is the epoch time on the node's clock. */
    public ScanMerger(final LogScan.Lines wanted, final long nowMs) {
        slice = new SliceBuilder(wanted);
        this.nowMs = nowMs;
    }

    public void add(final LogScan.OfWorker answer) {
        slice.add(answer.slice());
        sealedMs.accept(answer.sealedMs());
    }

    public LogSlice build(final Map<String, String> unanswered) {
        final long earliestMs = nowMs - MAX_CLOCK_LAG_MS;
        final long horizonMs =
                sealedMs.getCount() == 0 ? earliestMs : Math.max(sealedMs.getMin(), earliestMs);
        return slice.build(LogPosition.startOf(horizonMs + 1), unanswered);
    }
}
