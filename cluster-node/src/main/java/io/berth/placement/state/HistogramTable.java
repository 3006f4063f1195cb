package io.berth.placement.state;

import io.berth.schemas.snapshot.HistogramEncoder;

/** Idle-time histograms of 496 bytes each, with {@value #COUNT} one-minute bins of 16 bits. */
public final class HistogramTable extends RecordTable {
    /** Number of bins. */
    static final int COUNT = 240;

    public static final int MAX_COUNT = 0xFFFF;
    private static final RowLayout ROW = new RowLayout(new HistogramEncoder());

    /** Index of its function. */
    public static final IntColumn FUNCTION = ROW.index("function");

    /** Sum of the bins, up to {@value #COUNT} times {@value #MAX_COUNT}. */
    public static final IntColumn IN_BOUNDS = ROW.bits("inBounds", 24);

    /** Idle times above the last bin. */
    public static final IntColumn OUT_OF_BOUNDS = ROW.bits("outOfBounds", 16);

    /** {@code (tail bin + 1) << 8 | head bin}, or 0 if the histogram is not representative. */
    public static final IntColumn WINDOWS = ROW.bits("windows", 24);

    /** Counts of idle times by whole minutes, each 0 to {@value #MAX_COUNT}. */
    public static final IntColumn[] BINS = ROW.bits("bins", 16, COUNT);

    public HistogramTable() {
        super(ROW);
    }
}
