package io.berth.proof.simulate;

import io.berth.proof.trace.CpuMix;
import io.berth.proof.trace.Trace;
import io.berth.proof.trace.TraceFunction;
import io.berth.wire.Drafts;
import java.util.function.Consumer;

/**
 * The settings of a simulated day. All times are virtual.
 *
 * @param seed the seed for arrivals, run times and the state machine.
 * @param minutes how many of the trace's first minutes are simulated.
 * @param memoryMb the memory of each worker.
 * @param zones the number of zones, to which workers are assigned round-robin.
 * @param startUpNs how long a sandbox takes to start, which the trace does not record.
 * @param startCpuNs the part of a start that uses the CPU.
 * @param keepAliveNs the keep-alive of {@code fixed}, and the fallback of {@code histogram}.
 * @param deadlineNs how long an invocation may wait for its placement.
 * @param maxQueued the most queued invocations per function.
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

    public static DaySettings of(final Consumer<Draft> values) {
        return Drafts.filled(DaySettings.class, new Draft(), values);
    }

    /**
     * Returns the number of workers that hold {@value #FLEET_OVER_RUNS} times the trace's average
     * busy memory. At that size bursts exhaust memory, yet over 99 % of the sample's calls run.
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

    public long fleetMb() {
        return (long) workers * memoryMb;
    }

    /** A mutable builder for the settings. */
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
