package io.berth.proof.simulate;

import java.util.ArrayDeque;

/** One of Berth's own threads, which handles messages in order and competes with sandboxes. */
final class SimulatedThread {
    private final SharedCpus cpus;
    private final long costNs;
    private final SharedCpus.Job job = new SharedCpus.Job(this::finish);
    private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();

    SimulatedThread(final SharedCpus cpus, final long costNs) {
        this.cpus = cpus;
        this.costNs = costNs;
    }

    void execute(final Runnable task) {
        if (costNs == 0) {
            task.run();
            return;
        }
        tasks.add(task);
        if (tasks.size() == 1) {
            cpus.begin(job, costNs, 0);
        }
    }

    private void finish() {
        final Runnable task = tasks.remove();
        if (!tasks.isEmpty()) {
            cpus.begin(job, costNs, 0);
        }
        task.run();
    }
}
