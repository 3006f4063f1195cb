package io.berth.placement.state;

/** The actions that a sweep applies to a worker's sandboxes: bits of {@link WorkerTable#SWEEP}. */
public final class SweepKind {
    public static final int DEATH = 1;
    public static final int BACK_IN_POOL = 2;
    public static final int STOP_IDLE = 4;
    public static final int REPORT = 8;
    public static final int STOP_ALL = 16;
    public static final int STOP_STALE = 32;

    /** Reschedules the functions that were waiting for a run on this worker to finish. */
    public static final int RETRY = 64;

    private SweepKind() {}

    /** Returns whether the sweep changes the counts of provisioned sandboxes. */
    public static boolean isRecount(final int sweep) {
        return (sweep & (DEATH | BACK_IN_POOL | STOP_IDLE)) != 0;
    }
}
