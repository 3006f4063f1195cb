package io.berth.placement;

import static io.berth.placement.state.RecordTable.NONE;

import io.berth.placement.state.HistogramTable;

/**
 * Keeps idle-time histograms and derives keep-alive windows, after Shahrad et al. ("Serverless in
 * the Wild: Characterizing and Optimizing the Serverless Workload at a Large Cloud Provider",
 * USENIX ATC 2020). There are 240 one-minute bins. The head is the 5th percentile, rounded down,
 * and the tail the 99th, rounded up, each with a 10 % margin. A histogram is representative if the
 * coefficient of variation of its bins is at least 2.
 *
 * <p>Unlike the paper, histograms are per function and need {@value #MIN_IDLE_TIMES} samples. A
 * function with mostly out-of-range idle times gets the fixed keep-alive instead of an ARIMA
 * prediction. Counts have 16 bits and are all halved on overflow.
 */
final class IdleHistograms {
    static final long BIN_NS = 60_000_000_000L;

    /** Minimum number of samples for a representative histogram. */
    static final int MIN_IDLE_TIMES = 5;

    private static final int HEAD_PERCENT = 5;
    private static final int TAIL_PERCENT = 99;
    private static final int HUNDRED = 100;
    private static final int MARGIN_PARTS = 10;

    /** Minimum squared coefficient of variation of a representative histogram's bins. */
    private static final int MIN_VARIATION_SQUARED = 4;

    private static final int HEAD_BITS = 8;
    private static final int HEAD_MASK = 0xFF;

    private final HistogramTable table;

    IdleHistograms(final HistogramTable table) {
        this.table = table;
    }

    /** Records an idle time and recomputes the windows. */
    void add(final int histogram, final long idleNs) {
        final long bin = idleNs / BIN_NS;
        if (bin < HistogramTable.BINS.length) {
            final int at = (int) bin;
            if (table.get(histogram, HistogramTable.BINS[at]) == HistogramTable.MAX_COUNT) {
                halve(histogram);
            }
            table.add(histogram, HistogramTable.BINS[at], 1);
            table.add(histogram, HistogramTable.IN_BOUNDS, 1);
        } else {
            if (table.get(histogram, HistogramTable.OUT_OF_BOUNDS) == HistogramTable.MAX_COUNT) {
                halve(histogram);
            }
            table.add(histogram, HistogramTable.OUT_OF_BOUNDS, 1);
        }
        table.set(histogram, HistogramTable.WINDOWS, windows(histogram));
    }

    private void halve(final int histogram) {
        int sum = 0;
        for (int bin = 0; bin < HistogramTable.BINS.length; bin++) {
            final int half = table.get(histogram, HistogramTable.BINS[bin]) >> 1;
            table.set(histogram, HistogramTable.BINS[bin], half);
            sum += half;
        }
        table.set(histogram, HistogramTable.IN_BOUNDS, sum);
        table.set(
                histogram,
                HistogramTable.OUT_OF_BOUNDS,
                table.get(histogram, HistogramTable.OUT_OF_BOUNDS) >> 1);
    }

    private int windows(final int histogram) {
        final int inBounds = table.get(histogram, HistogramTable.IN_BOUNDS);
        if (inBounds < MIN_IDLE_TIMES
                || table.get(histogram, HistogramTable.OUT_OF_BOUNDS) > inBounds) {
            return 0;
        }
        final long sum = inBounds;
        long squares = 0;
        long below = 0;
        int head = NONE;
        int tail = NONE;
        for (int bin = 0; bin < HistogramTable.BINS.length; bin++) {
            final long count = table.get(histogram, HistogramTable.BINS[bin]);
            squares += count * count;
            below += count;
            head = head == NONE && below * HUNDRED >= sum * HEAD_PERCENT ? bin : head;
            tail = tail == NONE && below * HUNDRED >= sum * TAIL_PERCENT ? bin : tail;
        }
        // Variance / mean² = BINS × squares / sum² − 1: below 2^57 on both sides.
        final boolean isRepresentative =
                HistogramTable.BINS.length * squares >= (MIN_VARIATION_SQUARED + 1) * sum * sum;
        return isRepresentative ? (tail + 1) << HEAD_BITS | head : 0;
    }

    /** Returns whether the histogram exists and predicts idle times well enough to be used. */
    boolean isRepresentative(final int histogram) {
        return histogram != NONE && table.get(histogram, HistogramTable.WINDOWS) != 0;
    }

    /** Returns the shortest expected idle time: the head minus its margin, possibly 0. */
    long headNs(final int histogram) {
        final long head = table.get(histogram, HistogramTable.WINDOWS) & HEAD_MASK;
        return head * BIN_NS / MARGIN_PARTS * (MARGIN_PARTS - 1);
    }

    /** Returns the longest expected idle time: the tail plus its margin. */
    long tailNs(final int histogram) {
        final long tail = table.get(histogram, HistogramTable.WINDOWS) >> HEAD_BITS;
        return tail * BIN_NS / MARGIN_PARTS * (MARGIN_PARTS + 1);
    }
}
