package io.berth.proof.simulate;

import java.util.ArrayList;
import java.util.List;

/**
 * Models a worker's CPUs with processor sharing: each computing job gets an equal share, at most
 * one core. A short job computes and then blocks. A long job is modelled as needing a constant
 * fraction of a core.
 */
final class SharedCpus {
    private static final long LONG_WORK_NS = 1_000_000_000L;
    private static final double PRECISION = 1e-6;

    /** A running call or a sandbox start. */
    static final class Job {
        /** Time on a CPU since the owner last reset it. */
        double cpuNs;

        /** Time spent waiting for a CPU since the owner last reset it. */
        double waitNs;

        private final Runnable onEnd;

        /** The remaining time of the current phase, assuming no waits for a CPU. */
        private double leftNs;

        /** The part of the current phase that computes. */
        private double duty;

        /** The length of the blocked phase that follows. */
        private double thenBlockedNs;

        Job(final Runnable onEnd) {
            this.onEnd = onEnd;
        }
    }

    /** The cores that other programs leave. */
    final double available;

    final double speed;

    private final Timeline time;
    private final Timeline.Alarm alarm;
    private final List<Job> jobs = new ArrayList<>();

    /** The factor by which computing takes longer than on a dedicated core. */
    private double contention = 1;

    private long advancedNs;
    private double usedNs;

    SharedCpus(final Timeline time, final double available, final double speed) {
        this.time = time;
        this.available = available;
        this.speed = speed;
        alarm = time.new Alarm(this::endPhases);
    }

    /**
     * @param cpuNs the time that the job computes on a core of normal speed.
     * @param blockedNs the time that it waits for something else.
     */
    void begin(final Job job, final long cpuNs, final long blockedNs) {
        advance();
        final double computingNs = cpuNs / speed;
        final boolean isLong = cpuNs + blockedNs >= LONG_WORK_NS;
        job.leftNs = isLong ? computingNs + blockedNs : computingNs;
        job.duty = isLong ? computingNs / job.leftNs : 1;
        job.thenBlockedNs = isLong ? 0 : blockedNs;
        jobs.add(job);
        plan();
    }

    /** Removes an unfinished job without calling its {@code onEnd}. */
    void abort(final Job job) {
        advance();
        jobs.remove(job);
        plan();
    }

    /** The calls and starts that have not ended. */
    int jobs() {
        return jobs.size();
    }

    /** The CPU time that all jobs have used so far. This also updates the times of each job. */
    double usedNs() {
        advance();
        return usedNs;
    }

    private void advance() {
        final long passedNs = time.nowNs() - advancedNs;
        advancedNs = time.nowNs();
        for (int i = 0; passedNs > 0 && i < jobs.size(); i++) {
            final Job job = jobs.get(i);
            final double doneNs = Math.min(job.leftNs, passedNs / stretch(job));
            job.leftNs -= doneNs;
            job.cpuNs += doneNs * job.duty;
            job.waitNs += doneNs * job.duty * (contention - 1);
            usedNs += doneNs * job.duty;
        }
    }

    private double stretch(final Job job) {
        return 1 + job.duty * (contention - 1);
    }

    private void endPhases() {
        advance();
        int kept = 0;
        for (final Job job : jobs) {
            if (job.leftNs < 1 && job.thenBlockedNs == 0) {
                time.next(job.onEnd);
                continue;
            }
            if (job.leftNs < 1) {
                job.leftNs = job.thenBlockedNs;
                job.duty = 0;
                job.thenBlockedNs = 0;
            }
            jobs.set(kept++, job);
        }
        jobs.subList(kept, jobs.size()).clear();
        plan();
    }

    private void plan() {
        findContention();
        double soonestNs = Double.POSITIVE_INFINITY;
        for (final Job job : jobs) {
            soonestNs = Math.min(soonestNs, job.leftNs * stretch(job));
        }
        alarm.set(jobs.isEmpty() ? Long.MAX_VALUE : time.nowNs() + (long) Math.ceil(soonestNs));
    }

    /** Finds by Newton's method the contention at which the jobs use just what is available. */
    private void findContention() {
        double demand = 0;
        for (final Job job : jobs) {
            demand += job.duty;
        }
        contention = Math.max(1, demand / available);
        while (contention > 1) {
            double used = 0;
            double slope = 0;
            for (final Job job : jobs) {
                final double use = job.duty / stretch(job);
                used += use;
                slope += use * use;
            }
            if (used - available < PRECISION * available) {
                return;
            }
            contention += (used - available) / slope;
        }
    }
}
