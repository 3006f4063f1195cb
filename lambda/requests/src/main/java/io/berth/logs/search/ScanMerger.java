package io.berth.logs.search;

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
    private final LogPosition until;
    private final long nowMs;
    private final LongSummaryStatistics sealedMs = new LongSummaryStatistics();
    private long lastGoneMs;

    /** {@code nowMs} is the epoch time on the node's clock. */
    public ScanMerger(final LogScan.Lines wanted, final long nowMs) {
        slice = new SliceBuilder(wanted);
        until = wanted.range().until();
        this.nowMs = nowMs;
    }

    public void add(final LogScan.OfWorker answer) {
        slice.add(answer.slice());
        sealedMs.accept(answer.sealedMs());
    }

    /**
     * Puts a {@link LogEvent#gap gap} in place of the lines of a worker that died or left at this
     * epoch time. A range that ends earlier has it in its last millisecond.
     */
    public void addGone(final String worker, final int version, final long leftMs) {
        // A range that ends at a line continues an earlier page, which has had the gap.
        final boolean endsAtTime = until.equals(LogPosition.startOf(until.timeMs()));
        final long timeMs = endsAtTime ? Math.min(leftMs, until.timeMs() - 1) : leftMs;
        slice.add(LogEvent.gap(timeMs, worker, version));
        slice.add(new LogStream(LogStream.nameOf(version, worker), leftMs, leftMs));
        lastGoneMs = Math.max(lastGoneMs, leftMs);
    }

    public LogSlice build(final Map<String, String> unanswered) {
        final long earliestMs = nowMs - MAX_CLOCK_LAG_MS;
        final long horizonMs =
                Math.max(sealedMs.getCount() == 0 ? lastGoneMs : sealedMs.getMin(), earliestMs);
        return slice.build(LogPosition.startOf(horizonMs + 1), unanswered);
    }
}
