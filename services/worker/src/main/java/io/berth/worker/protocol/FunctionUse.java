package io.berth.worker.protocol;

import io.berth.wire.CpuLoad;

/**
 * Estimates the CPU demand of one call of a function version on this worker. A run only adds to a
 * few sums; each sampling round derives the estimate from them and from the sampled CPU time.
 */
final class FunctionUse {
    /**
     * The time per run that is not counted as blocked, since on a busy host a run also waits for
     * the worker's threads. Counting it would lower the estimated CPU share, causing more sandboxes
     * and still longer waits.
     */
    private static final long HANDOVER_SLACK_NS = 1_500_000;

    /** The decay factor for earlier rounds, applied in each round that has a run. */
    private static final double DECAY = 0.4;

    /** The smallest change of {@link #share}, in millicores, that is reported. */
    private static final int SHARE_STEP = 10;

    final long functionId;
    final int version;

    /** The number of this function's sandboxes on the worker. */
    int sandboxes;

    /** The number of active runs. */
    int running;

    /** The estimated CPU time of one call. */
    long callCpuNs;

    /** The estimated duration of a call that never waits for a CPU, or 0 until measured. */
    long callRunNs;

    /** The millicores that one call needs while it runs. */
    int share;

    /** Whether the next load report must include this function. */
    boolean isUnreported;

    /** Whether this function is in {@link LoadTracker#active}. */
    boolean isActive;

    private int reportedShare;
    private long reportedRunNs;

    // These sums may overflow; only their differences are used.
    private long sumOfBeginsNs;
    private long endedNs;
    private long endedRuns;
    private long wallAtRoundNs;
    private long endedAtRoundNs;
    private long runsAtRound;

    private long sampledCpuNs;
    private long sampledWaitNs;
    private boolean isSampled;

    private double cpu;
    private double waited;
    private double wall;
    private double ended;
    private double runs;

    FunctionUse(final long functionId, final int version) {
        this.functionId = functionId;
        this.version = version;
    }

    void began(final long nowNs) {
        running++;
        sumOfBeginsNs += nowNs;
    }

    void ended(final long nowNs, final long begunNs) {
        running--;
        sumOfBeginsNs -= begunNs;
        endedNs += nowNs - begunNs;
        endedRuns++;
    }

    void sampled(final long cpuNs, final long waitNs) {
        sampledCpuNs += cpuNs;
        sampledWaitNs += waitNs;
        isSampled = true;
    }

    /** Updates the estimate. Returns whether the function has run since the previous round. */
    boolean endRound(final long nowNs) {
        final long runningNs = running * nowNs - sumOfBeginsNs;
        final long newWallNs = endedNs + runningNs - wallAtRoundNs;
        if (newWallNs <= 0) {
            return running > 0;
        }
        cpu = cpu * DECAY + sampledCpuNs;
        waited = waited * DECAY + sampledWaitNs;
        wall = wall * DECAY + newWallNs;
        ended = ended * DECAY + (endedNs - endedAtRoundNs);
        final long newRuns = endedRuns - runsAtRound;
        runs = runs * DECAY + newRuns;
        sampledCpuNs = 0;
        sampledWaitNs = 0;
        wallAtRoundNs += newWallNs;
        endedAtRoundNs = endedNs;
        runsAtRound = endedRuns;
        if (isSampled) {
            estimate(runningNs, newRuns);
        }
        return true;
    }

    /**
     * The age of the active runs is all that is known about long calls. Each counts as much as a
     * run that has just ended, so that one delayed run among many brief ones changes little.
     */
    private void estimate(final long runningNs, final long newRuns) {
        final double meanNs = runs > 0 ? ended / runs : 0;
        final double callWallNs =
                running == 0
                        ? meanNs
                        : Math.max(meanNs, (runningNs + newRuns * meanNs) / (running + newRuns));

        final double blocked = Math.max(0, wall - cpu - waited - runs * HANDOVER_SLACK_NS);
        final double threads = Math.max(1, (cpu + waited) / wall);
        callCpuNs = (long) (callWallNs * cpu / wall);
        callRunNs = Math.max(1, (long) (callWallNs * (cpu / threads + blocked) / wall));
        share = CpuLoad.share(callCpuNs, callRunNs);
        isUnreported |=
                Math.abs(share - reportedShare) >= Math.max(SHARE_STEP, reportedShare / 4)
                        || callRunNs > 2 * reportedRunNs + CpuLoad.HANDOVER_NS
                        || reportedRunNs > 2 * callRunNs + CpuLoad.HANDOVER_NS
                        || reportedRunNs == 0;
    }

    void reported() {
        isUnreported = false;
        reportedShare = share;
        reportedRunNs = callRunNs;
    }
}
