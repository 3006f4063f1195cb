package io.berth.ops.local;

import io.berth.concurrent.BackgroundThread;
import io.berth.errors.Failure;
import io.berth.errors.UserError;
import java.util.List;
import java.util.function.Consumer;

/**
 * Keeps a local cluster's processes running. It restarts a process that exits, with exponential
 * backoff, kills one that hangs, and gives up on one with an invalid configuration (exit code 2).
 *
 * <p>It does not restart a process for which any JVM called {@link LocalProcess#keepDown()} or
 * {@link LocalProcess#stop}. The exit code cannot show that intent, as a function may exit its
 * worker with 0. It also ignores processes that it never saw running, or that SIGSTOP has paused.
 *
 * <p>Runs on its own thread between {@link #start()} and {@link #close()}.
 */
public final class Supervisor implements Runnable, AutoCloseable {
    private static final long INTERVAL_MS = 50;
    private static final long JOIN_MS = 5_000;

    private final List<SupervisedProcess> processes;
    private final Consumer<String> events;
    private final BackgroundThread thread =
            new BackgroundThread("berth-supervisor", JOIN_MS, this::run);
    private volatile boolean looked;

    /**
     * Supervises the cluster's processes with the default limits. It omits the clients of drills,
     * which report no progress and would therefore be killed.
     */
    public Supervisor(final LocalCluster cluster, final Consumer<String> events) {
        this(cluster, cluster.servers().toList(), SupervisorLimits.defaults(), events);
    }

    /** Supervises only these processes. {@code events} is called on the supervisor's thread. */
    public Supervisor(
            final LocalCluster cluster,
            final List<LocalProcess> supervised,
            final SupervisorLimits limits,
            final Consumer<String> events) {
        this(supervised, cluster::start, limits, events);
    }

    Supervisor(
            final List<LocalProcess> supervised,
            final Consumer<LocalProcess> starter,
            final SupervisorLimits limits,
            final Consumer<String> events) {
        this.events = events;
        processes =
                supervised.stream()
                        .map(process -> new SupervisedProcess(process, starter, events, limits))
                        .toList();
    }

    public Supervisor start() {
        thread.start();
        return this;
    }

    public int restarts(final LocalProcess process) {
        return processes.stream()
                .filter(supervised -> supervised.process() == process)
                .mapToInt(SupervisedProcess::restarts)
                .sum();
    }

    /** Returns whether the process is supervised, and is running or will be restarted. */
    public boolean watches(final LocalProcess process) {
        return processes.stream()
                .anyMatch(supervised -> supervised.process() == process && supervised.isWatched());
    }

    /** Returns the processes that are not restarted because their configuration is invalid. */
    public List<LocalProcess> givenUp() {
        return processes.stream()
                .filter(SupervisedProcess::gaveUp)
                .map(SupervisedProcess::process)
                .toList();
    }

    /** Blocks until no process is running or due for a restart, or until closed or interrupted. */
    public void awaitNothingToDo() {
        // Wait for the first poll; until then, no process is known to be running.
        while (!thread.isStopped()
                && !Thread.currentThread().isInterrupted()
                && (!looked || processes.stream().anyMatch(SupervisedProcess::isWatched))) {
            thread.pause(INTERVAL_MS);
        }
    }

    @Override
    public void run() {
        while (!thread.isStopped()) {
            for (final SupervisedProcess process : processes) {
                step(process);
            }
            looked = true;
            thread.pause(INTERVAL_MS);
        }
    }

    private void step(final SupervisedProcess process) {
        try {
            process.step(System.nanoTime());
        } catch (final UserError | Failure ex) {
            // Another command started the process, the cluster is stopping, or the start failed.
            // The next poll finds out which.
            if (!thread.isStopped()) {
                events.accept(process.process().name() + ": " + ex.getMessage());
            }
        }
    }

    /** Stops supervising and leaves the processes running. */
    @Override
    public void close() {
        thread.close();
    }
}
