package io.berth.simulation.reference;

import static io.berth.simulation.model.VirtualTime.MS;
import static io.berth.simulation.model.VirtualTime.SECOND;

/**
 * The constants of docs/internals/protocol/load.md, for the reference model and the checkers. They
 * are duplicated from the production code on purpose, so that a change there is detected. CPU
 * amounts are in millicores, and ratios in thousandths.
 */
public final class LoadRules {
    /** The feature level from which these rules apply. */
    public static final int LEVEL = 3;

    /** The minimum interval between two load reports of one worker registration. */
    public static final long REPORT_INTERVAL_NS = 240 * MS;

    /** The interval at which a function that waits for CPU is reconsidered. */
    public static final long RETRY_NS = 250 * MS;

    static final int CORE = 1_000;

    // Rule 55.
    static final int LEAST_AVAILABLE = 50;
    static final int MAX_CORES = 4_096 * CORE;
    static final int MAX_SPEED = 65_535;
    static final long HANDOVER_NS = MS / 4;
    static final long LONGEST_CALL_NS = 24 * 3_600 * SECOND;
    static final int RECHARGED_CALLS = 64;

    // Rule 56.
    static final int FREE_SLOWDOWN = 1_100;
    static final int MAX_SLOWDOWN = 1_000 * CORE;
    static final int SLOW_FROM = 1_250;
    static final int MAX_SPEED_RATIO = 16_000;

    // Rule 57.
    static final int START_LOAD = 1_250;
    static final int GRANT_LOAD = 2_000;
    static final int STARVED_CPU = 500;
    static final long BRIEF_CALL_NS = MS / 20;
    static final long LONG_CALL_NS = 500 * MS;
    static final long MEASURED_NS = 500 * MS;
    static final int GROWTH_DIVISOR = 4;

    // Rule 58.
    static final int GAIN = 1_400;
    static final long HOT_NS = SECOND;
    static final long MOVE_PAUSE_NS = SECOND;
    static final int SURPLUS_LOAD = 3_000;
    static final int SURPLUS_SHARES = 2;
    static final int MAX_SURPLUS = 8;
    static final int BUSY_RUNS = 20;

    private LoadRules() {}

    /** Returns the smallest change in available CPU that a worker reports. */
    public static int reportStep(final int cores) {
        return Math.max(CORE / 6, cores / 16);
    }

    /** Returns the time without a finished run or start after which a function has stalled. */
    public static long stallNs(final long runNs, final long startNs, final boolean hasBookings) {
        return 250 * MS + 4 * runNs + startNs + (hasBookings ? 1_500 * MS : 0);
    }

    static int share(final long cpuNs, final long runNs) {
        return (int)
                Math.min(
                        cpuNs / ((runNs + HANDOVER_NS) / CORE), runNs < 10 * MS ? CORE : 16 * CORE);
    }

    static boolean isClearlyLower(final long slowdown, final long other) {
        return slowdown + slowdown / 16 < other;
    }

    static boolean hasIdleCpu(final long idle, final long available) {
        return idle >= Math.max(CORE, available) / 8;
    }

    static boolean risksTimeout(final long callNs, final long timeoutNs) {
        return callNs > timeoutNs / 4 * 3;
    }

    static long longestWaitNs(final long deadlineNs, final long standingQueueNs) {
        return Math.min(deadlineNs, standingQueueNs) / 2;
    }

    static boolean isFilling(final long queued, final long maxQueued) {
        return queued >= maxQueued / 2;
    }

    static boolean leavesStartSlot(final long startDemand, final long available, final int level) {
        return level < 5
                ? startDemand < 2 * available + CORE
                : startDemand < available || 2 * startDemand < 3 * CORE;
    }

    static boolean isBrief(final NaiveRecords.Function function) {
        return (function.soloNs + HANDOVER_NS) / CORE * function.share < MS;
    }
}
