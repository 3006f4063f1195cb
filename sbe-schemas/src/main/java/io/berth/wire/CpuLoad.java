package io.berth.wire;

/**
 * The arithmetic of CPU load that the balancer, workers and clients share. Amounts of CPU are in
 * millicores, and ratios in thousandths.
 */
public final class CpuLoad {
    /** One core, and a ratio of one. */
    public static final int ONE = 1_000;

    /** The most that one call counts for. */
    public static final int MAX_SHARE = 16 * ONE;

    /** The most cores that one worker counts for. */
    public static final int MAX_CORES = 4_096 * ONE;

    /**
     * The time for which a call holds its slot besides its run, while payload and result travel.
     * Because of it, a very short function needs many sandboxes to keep one core busy.
     */
    public static final long HANDOVER_NS = 250_000;

    /** The least that counts as available: even a crowded CPU gives a worker some time. */
    public static final int MIN_AVAILABLE = ONE / 20;

    /** A slowdown up to this still counts as a free core, since measurements are noisy. */
    private static final int FREE_SLOWDOWN = 1_100;

    /** Speeds are measured roughly, so a worker is slow only below four fifths of the mean. */
    private static final int SLOW_FROM = 1_250;

    private static final int MAX_SLOWDOWN = 1_000 * ONE;

    /** In a shorter call, CPU time beyond the call's duration is the runtime's background work. */
    private static final long PARALLEL_FROM_NS = 10_000_000L;

    private CpuLoad() {}

    /**
     * @param cpuNs CPU time of a call, from 0 to a year.
     * @param runNs duration of a call that never waits for a CPU, from 0 to a year.
     * @return the millicores that one call needs while it holds its slot.
     */
    public static int share(final long cpuNs, final long runNs) {
        final long share = cpuNs / ((runNs + HANDOVER_NS) / ONE);
        return (int) Math.min(share, runNs < PARALLEL_FROM_NS ? ONE : MAX_SHARE);
    }

    /**
     * @param demand what other calls and starts need on a worker.
     * @return how much longer a computation takes there than on a core of its own.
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

    /** Whether a worker's cores are clearly slower than the mean. A speed of 0 is not known. */
    public static boolean isSlow(final int speed, final int meanSpeed) {
        return speed > 0 && meanSpeed * ONE >= speed * SLOW_FROM;
    }
}
