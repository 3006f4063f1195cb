package io.berth.proof.simulate;

import io.berth.proof.trace.CpuMix;
import io.berth.proof.trace.Trace;
import io.berth.proof.trace.TraceFunction;
import io.berth.wire.Drafts;
import java.util.function.Consumer;

/**
 * The fleet and the times of a simulated day; all in virtual time.
 *
 * @param seed of the arrivals within a minute, the run times and the cell.
 * @param minutes simulated, from the first of the trace on, 1 to 1,440.
 * @param workers 1 to 10,000.
 * @param memoryMb memory of each worker in MB.
 * @param zones over which the workers are spread in turn, 1 to 64.
 * @param startUpNs how long a sandbox takes to start; the trace does not say.
 * @param startCpuNs the part of a start that computes.
 * @param keepAliveNs how long an idle sandbox is kept by {@code fixed}, and by {@code histogram}
 *     where it knows too little; 1 ms to 24 h.
 * @param deadlineNs how long an invocation may wait for its placement, 1 ms to 24 h.
 * @param maxQueued most waiting invocations of a function.
 * @param warmUpNs slowdown and CPU use are measured from this time on.
 */
public record DaySettings(
        long seed,
        int minutes,
        int workers,
        int memoryMb,
        int zones,
        long startUpNs,
        long startCpuNs,
        long keepAliveNs,
        long deadlineNs,
        int maxQueued,
        long warmUpNs,
        CpuSettings cpus,
        CallerSettings callers) {
    /** The largest fleet. */
    public static final int MAX_WORKERS = 10_000;

    static final long DAY_NS = 24L * 3600 * 1_000_000_000L;

    private static final long MS = 1_000_000L;
    private static final int MAX_MINUTES = 1440;
    private static final double FLEET_OVER_RUNS = 3.3;
    private static final int MAX_MEMORY_MB = 1 << 24;
    private static final int MAX_ZONES = 64;
    private static final int MAX_QUEUED = 1 << 20;

    /** Checks the ranges. */
    public DaySettings {
        check(minutes >= 1 && minutes <= MAX_MINUTES, "--minutes is 1 to " + MAX_MINUTES);
        check(workers >= 1 && workers <= MAX_WORKERS, "--workers is 1 to " + MAX_WORKERS);
        check(memoryMb >= 1 && memoryMb <= MAX_MEMORY_MB, "--memory-mb is 1 to " + MAX_MEMORY_MB);
        check(zones >= 1 && zones <= MAX_ZONES, "--zones is 1 to " + MAX_ZONES);
        check(startUpNs >= 0 && startUpNs <= DAY_NS / 2, "--start-up is at most 12h");
        check(isDuration(keepAliveNs), "--keep-alive-time is 1ms to 24h");
        check(isDuration(deadlineNs), "--deadline is 1ms to 24h");
        check(maxQueued >= 0 && maxQueued <= MAX_QUEUED, "--max-queued is 0 to " + MAX_QUEUED);
        check(
                startCpuNs >= 0 && startCpuNs <= startUpNs,
                "--start-cpu is at most as long as --start-up");
        check(
                warmUpNs >= 0 && warmUpNs < minutes * Arrivals.MINUTE_NS,
                "--warm-up is shorter than the simulated time, here " + minutes + "m");
        check(
                cpus.crowdedWorkers() <= workers,
                "--crowded-workers is at most the number of workers, here " + workers);
        check(
                cpus.slowWorkers() <= workers,
                "--slow-workers is at most the number of workers, here " + workers);
    }

    private static boolean isDuration(final long ns) {
        return ns >= MS && ns <= DAY_NS;
    }

    static void check(final boolean holds, final String message) {
        if (!holds) {
            throw new IllegalArgumentException(message);
        }
    }

    /** With what is set of the draft. */
    public static DaySettings of(final Consumer<Draft> values) {
        return Drafts.filled(DaySettings.class, new Draft(), values);
    }

    /**
     * As many workers as hold {@value #FLEET_OVER_RUNS} times the memory that the runs of the whole
     * trace take on average: at that size the bursts of a day meet short memory, and more than 99 %
     * of the invocations of the sample are run.
     */
    public static int workersFor(final Trace trace, final int memoryMb) {
        double mbNs = 0;
        for (final TraceFunction function : trace.functions()) {
            final double runs = function.invocations(0, trace.minutes());
            mbNs += runs * function.runTimes().meanNs() * function.memoryMb();
        }
        final double busyMb = mbNs / (trace.minutes() * (double) Arrivals.MINUTE_NS);
        final long workers = Math.round(FLEET_OVER_RUNS * busyMb / memoryMb);
        return (int) Math.max(1, Math.min(workers, MAX_WORKERS));
    }

    /** The same with what this changes. */
    public DaySettings with(final Consumer<Draft> change) {
        return Drafts.changed(this, new Draft(), change);
    }

    /** The part of the fleet's available CPU that the calls of the trace need on average. */
    public double cpuUseOf(final Trace trace) {
        double cores = 0;
        for (int worker = 0; worker < workers; worker++) {
            cores += cpus.availableOf(worker) * cpus.speedOf(worker, workers);
        }
        return CpuMix.cores(trace, minutes, seed) / cores;
    }

    /** Memory of the whole fleet in MB. */
    public long fleetMb() {
        return (long) workers * memoryMb;
    }

    /** Settings while they are made. */
    public static final class Draft {
        public long seed;
        public int minutes;
        public int workers;
        public int memoryMb;
        public int zones;
        public long startUpNs;
        public long startCpuNs;
        public long keepAliveNs;
        public long deadlineNs;
        public int maxQueued;
        public long warmUpNs;
        public CpuSettings cpus;
        public CallerSettings callers;
    }
}
