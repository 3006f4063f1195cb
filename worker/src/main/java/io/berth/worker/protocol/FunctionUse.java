package io.berth.worker.protocol;

import io.berth.wire.CpuLoad;

/**
 * Estimates what one call of a function's version needs on this worker. A run only adds to a few
 * sums; the estimate is made from those and from sampled CPU time, once in each round of samples.
 */
final class FunctionUse {
    /**
     * On a busy host, a run also waits for the worker's own threads. Counting that as blocked time
     * would lower the share, which would bring more sandboxes and still longer waits.
     */
    private static final long HANDOVER_SLACK_NS = 1_500_000;

    /** The weight that earlier rounds keep in each round with a run. */
    private static final double DECAY = 0.4;

    /** A smaller change of the share, in millicores, is not worth a report. */
    private static final int SHARE_STEP = 10;

    final long functionId;
    final int version;

    /** Sandboxes of the function that the worker holds. */
    int sandboxes;

    /** Runs that have begun and not ended. */
    int running;

    /** CPU time of a call. */
    long callCpuNs;

    /** Duration of a call that never waits for a CPU; 0 until it has been measured. */
    long callRunNs;

    /** Millicores that one call needs. */
    int share;

    /** Whether the next report is to name the function. */
    boolean isUnreported;

    /** Whether it is in the list of functions that the next round looks at. */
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

    /**
     * Updates the estimate from what has run since the previous round. Returns whether anything
     * has.
     */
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
        runs = runs * DECAY + (endedRuns - runsAtRound);
        sampledCpuNs = 0;
        sampledWaitNs = 0;
        wallAtRoundNs += newWallNs;
        endedAtRoundNs = endedNs;
        runsAtRound = endedRuns;
        if (isSampled) {
            estimate(running == 0 ? 0 : runningNs / running);
        }
        return true;
    }

    /**
     * @param meanAgeNs of the runs that have not ended; it is all that is known of a long call.
     */
    private void estimate(final long meanAgeNs) {
        final double callWallNs = Math.max(runs > 0 ? ended / runs : 0, meanAgeNs);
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
