package io.berth.wire;

/**
 * The arithmetic of CPU load that the balancer, workers and clients share. Amounts of CPU are in
 * millicores, and ratios in thousandths.
 */
public final class CpuLoad {
    /** One core in millicores, and a ratio of 1 in thousandths. */
    public static final int ONE = 1_000;

    /** The maximum CPU that is attributed to one call. */
    public static final int MAX_SHARE = 16 * ONE;

    /** The maximum CPU that is attributed to one worker. */
    public static final int MAX_CORES = 4_096 * ONE;

    /**
     * The time that a call holds its slot in addition to its run, while payload and result are in
     * transit. Because of it, a very short function needs many sandboxes to keep one core busy.
     */
    public static final long HANDOVER_NS = 250_000;

    /** The minimum available CPU that is assumed: even a saturated host gives a worker some. */
    public static final int MIN_AVAILABLE = ONE / 20;

    /** A slowdown up to this still counts as a free core, since measurements are noisy. */
    private static final int FREE_SLOWDOWN = 1_100;

    /** Speeds are imprecise, so a worker counts as slow only at 80 % of the mean or less. */
    private static final int SLOW_FROM = 1_250;

    private static final int MAX_SLOWDOWN = 1_000 * ONE;

    /** Calls shorter than this count as at most one core; the excess is runtime background work. */
    private static final long PARALLEL_FROM_NS = 10_000_000L;

    private CpuLoad() {}

    /**
     * Returns the millicores that one call needs while it holds its slot.
     *
     * @param cpuNs the call's CPU time, from 0 to a year.
     * @param runNs the call's duration if it never waits for a CPU, from 0 to a year.
     */
    public static int share(final long cpuNs, final long runNs) {
        final long share = cpuNs / ((runNs + HANDOVER_NS) / ONE);
        return (int) Math.min(share, runNs < PARALLEL_FROM_NS ? ONE : MAX_SHARE);
    }

    /**
     * Returns a call's run time on a worker relative to a dedicated core, in thousandths.
     *
     * @param demand the CPU that other calls and sandbox starts need on that worker.
     */
    public static int slowdown(final long demand, final long available) {
        if (demand + ONE <= available) {
            return ONE;
        }
        return (int)
                Math.min(MAX_SLOWDOWN, (demand + ONE) * ONE / Math.max(available, MIN_AVAILABLE));
    }

    /** Whether a call gets about a whole core at this slowdown. */
    public static boolean isFree(final int slowdown) {
        return slowdown <= FREE_SLOWDOWN;
    }

    /** Whether one slowdown is lower than another by more than noise. */
    public static boolean isClearlyLower(final int slowdown, final int other) {
        return slowdown + slowdown / 16 < other;
    }

    /** Whether a worker leaves a notable part of its CPUs unused, whatever its demand suggests. */
    public static boolean hasIdleCpu(final long idle, final long available) {
        return idle >= Math.max(ONE / 8, available / 8);
    }

    /** Whether a worker's cores are clearly slower than the mean. A speed of 0 means unknown. */
    public static boolean isSlow(final int speed, final int meanSpeed) {
        return speed > 0 && meanSpeed * ONE >= speed * SLOW_FROM;
    }
}
