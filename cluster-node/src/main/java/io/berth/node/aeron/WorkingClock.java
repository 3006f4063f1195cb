package io.berth.node.aeron;

/**
 * A clock that advances only while the process gets CPU time, so that a starved node is not
 * mistaken for a stuck one. Single-threaded.
 */
final class WorkingClock {
    /** The maximum ratio of elapsed time to CPU time. A waiting node uses about 4 % of a CPU. */
    private static final long LEAST_SHARE = 30;

    private long wallNs;
    private long processorNs;
    private long nowNs;

    /** Starts the clock from a monotonic time and the process's current CPU time. */
    WorkingClock(final long startWallNs, final long startProcessorNs) {
        wallNs = startWallNs;
        processorNs = startProcessorNs;
    }

    /** Returns the time since the start, with each step capped at 30 times the CPU time used. */
    long advance(final long newWallNs, final long newProcessorNs) {
        nowNs +=
                Math.max(
                        0,
                        Math.min(newWallNs - wallNs, LEAST_SHARE * (newProcessorNs - processorNs)));
        wallNs = newWallNs;
        processorNs = newProcessorNs;
        return nowNs;
    }
}
