package io.berth.simulation;

import io.berth.simulation.model.SimulationRandom;
import io.berth.simulation.model.VirtualTime;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * The CPUs of one worker process. Computing jobs share equally the CPU that other programs leave,
 * and each gets at most one core. CPU amounts are in millicores.
 */
public final class SimulatedCpu {
    /** A sandbox's CPU time and CPU wait time since it was last sampled. */
    record Sample(long sandboxId, long cpuNs, long waitNs, boolean isStart) {}

    /** A run or a sandbox start that needs CPU. */
    private static final class Job {
        private final long sandboxId;
        private final boolean isStart;
        private final BooleanSupplier isWanted;
        private final Runnable done;
        private long leftNs;
        private long cpuNs;
        private long waitNs;

        private Job(
                final long sandboxId,
                final boolean isStart,
                final BooleanSupplier isWanted,
                final Runnable done) {
            this.sandboxId = sandboxId;
            this.isStart = isStart;
            this.isWanted = isWanted;
            this.done = done;
        }

        private Sample takeSample() {
            final Sample sample = new Sample(sandboxId, cpuNs, waitNs, isStart);
            cpuNs = 0;
            waitNs = 0;
            return sample;
        }
    }

    private static final int[] CORES = {500, 1_000, 1_000, 1_000, 2_000, 2_000, 4_000, 8_000};
    private static final int[] SPEEDS = {400, 700, 1_000, 1_000, 1_000, 1_500};
    private static final int USUAL_SPEED = 1_000;

    public int cores;
    int speed;

    /** Whether a host fault makes every start of a process sandbox fail. */
    boolean isFaulty;

    private final VirtualTime time;
    private final SimulatedWorker worker;
    private final List<Job> jobs = new ArrayList<>();
    private final List<Sample> samples = new ArrayList<>();
    private int takenByOthers;
    private long advancedNs;
    private long plans;

    SimulatedCpu(
            final VirtualTime time, final SimulatedWorker worker, final SimulationRandom random) {
        this.time = time;
        this.worker = worker;
        cores = CORES[random.below(CORES.length)];
        speed = SPEEDS[random.below(SPEEDS.length)];
    }

    public int available() {
        return Math.max(cores / 10, cores - takenByOthers);
    }

    /** Sets the amount of CPU that other programs use from now on. */
    void loseToOthers(final int millicores) {
        advance();
        takenByOthers = millicores;
        plan();
    }

    /**
     * Computes for part of the duration, longer on a slow or contended CPU, and waits for the rest.
     *
     * @param computing the computing part, per mille.
     * @param isWanted returns false once the sandbox or the run is gone.
     */
    void spend(
            final long sandboxId,
            final boolean isStart,
            final long durationNs,
            final int computing,
            final BooleanSupplier isWanted,
            final Runnable done) {
        final long computingNs = durationNs * computing / 1_000;
        final Job job =
                new Job(
                        sandboxId,
                        isStart,
                        isWanted,
                        () -> worker.inside(durationNs - computingNs, done));
        job.leftNs = computingNs * USUAL_SPEED / speed;
        advance();
        jobs.add(job);
        plan();
    }

    /** Returns the CPU use since the previous call. */
    List<Sample> takeSamples() {
        advance();
        plan();
        jobs.forEach(job -> samples.add(job.takeSample()));
        final List<Sample> taken = List.copyOf(samples);
        samples.clear();
        return taken;
    }

    /** Returns the millicores that each job gets. */
    private long rate() {
        return Math.max(1, Math.min(1_000, available() / jobs.size()));
    }

    private void advance() {
        final long elapsedNs = time.nowNs() - advancedNs;
        advancedNs = time.nowNs();
        for (final Job job : jobs) {
            final long cpuNs = Math.min(job.leftNs, elapsedNs * rate() / 1_000);
            job.leftNs -= cpuNs;
            job.cpuNs += cpuNs;
            job.waitNs += cpuNs * 1_000 / rate() - cpuNs;
        }
        for (final Job job : List.copyOf(jobs)) {
            if (job.leftNs == 0 || !job.isWanted.getAsBoolean()) {
                jobs.remove(job);
                samples.add(job.takeSample());
                job.done.run();
            }
        }
    }

    /** Schedules a wake-up for when the first job finishes, superseding earlier wake-ups. */
    private void plan() {
        final long plan = ++plans;
        jobs.stream()
                .mapToLong(job -> job.leftNs)
                .min()
                .ifPresent(
                        leftNs ->
                                worker.inside(
                                        leftNs * 1_000 / rate() + 1,
                                        () -> {
                                            if (plan == plans) {
                                                advance();
                                                plan();
                                            }
                                        }));
    }
}
