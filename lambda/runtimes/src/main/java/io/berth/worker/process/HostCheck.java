package io.berth.worker.process;

import io.berth.concurrent.BackgroundThread;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Detects host faults that would make every sandbox start fail, and detects when they clear. A
 * function can cause its own start to fail, so only the worker's test write or test launch counts
 * as evidence. Thread safe.
 */
final class HostCheck implements AutoCloseable {
    private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(3);

    /** Spaces out failing test launches so that they use a twentieth of the time. */
    private static final int LAUNCH_PAUSE_FACTOR = 20;

    private static final long MAX_LAUNCH_PAUSE_NS = TimeUnit.SECONDS.toNanos(60);

    private static final String UNTESTED = "the worker's test sandbox has not finished yet";

    private final SandboxDirectory directory;
    private final Step freeSpace;
    private final Step launch;
    private final Consumer<String> log;

    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(
                    BackgroundThread.daemons("berth-host-check"));
    private final CountDownLatch checked = new CountDownLatch(1);
    private volatile String fault;

    // Guarded by this.
    private String directoryFault;
    private String launchFault = UNTESTED;
    private long launchedNs = System.nanoTime();
    private long nextLaunchNs = launchedNs;

    /** An action of the check. It may block. */
    interface Step {
        void run() throws IOException;
    }

    /**
     * @param freeSpace deletes unused cached files.
     * @param launch runs an empty test sandbox.
     */
    HostCheck(
            final SandboxDirectory directory,
            final Step freeSpace,
            final Step launch,
            final Consumer<String> log) {
        this.directory = directory;
        this.freeSpace = freeSpace;
        this.launch = launch;
        this.log = log;
    }

    /** Returns a one-line description of the fault, or null if there is none. */
    String fault() {
        return fault;
    }

    /** Starts the periodic check. The host counts as faulty until a test sandbox has run. */
    void watch() {
        fault = UNTESTED;
        timer.scheduleWithFixedDelay(this::checkPeriodically, 0, INTERVAL_NS, TimeUnit.NANOSECONDS);
    }

    /** Waits for the first result, if {@link #watch} was called. */
    void awaitFirstResult(final long limitS) throws InterruptedException {
        if (UNTESTED.equals(fault) && !checked.await(limitS, TimeUnit.SECONDS)) {
            log.accept("warning: " + UNTESTED);
        }
    }

    /**
     * Checks the host after a failed start. Blocks until the check is complete.
     *
     * @param hasItsCode whether the start got far enough for the launcher to be the cause.
     * @return the fault of the sandbox directory, or null if it has none.
     */
    String afterFailedStart(final boolean hasItsCode) {
        return afterFailedStart(hasItsCode, System.nanoTime());
    }

    private String afterFailedStart(final boolean hasItsCode, final long failedNs) {
        synchronized (this) {
            if (timer.isShutdown()) {
                return null;
            }
            checkDirectory();
            // Starts that fail together share one test launch.
            if (hasItsCode && directoryFault == null && failedNs - launchedNs > 0) {
                checkLaunch();
            }
            publish();
            return directoryFault;
        }
    }

    /**
     * Checks the host asynchronously after a sandbox process exited without connecting.
     *
     * @return the fault of the host, or null if it has none.
     */
    CompletableFuture<String> afterSilentGuest() {
        final long failedNs = System.nanoTime();
        try {
            return CompletableFuture.supplyAsync(
                    () -> {
                        afterFailedStart(true, failedNs);
                        return fault;
                    },
                    timer);
        } catch (final RejectedExecutionException exiting) {
            return CompletableFuture.completedFuture(null);
        }
    }

    private synchronized void checkPeriodically() {
        if (timer.isShutdown()) {
            return;
        }
        if (checked.getCount() > 0 || directoryFault != null || !directory.looksWritable()) {
            checkDirectory();
        }
        if (directoryFault == null && launchFault != null && System.nanoTime() - nextLaunchNs > 0) {
            checkLaunch();
        }
        publish();
    }

    private void checkDirectory() {
        directoryFault = failureOf(directory::probe);
        // The code cache may have filled the disk, and without starts nothing else evicts it.
        if (directoryFault != null && failureOf(freeSpace) == null) {
            directoryFault = failureOf(directory::probe);
        }
    }

    private void checkLaunch() {
        launchedNs = System.nanoTime();
        final String failure = failureOf(launch);
        launchFault = failure == null ? null : "the worker cannot launch a sandbox: " + failure;
        final long tookNs = System.nanoTime() - launchedNs;
        nextLaunchNs = launchedNs + Math.min(MAX_LAUNCH_PAUSE_NS, tookNs * LAUNCH_PAUSE_FACTOR);
    }

    /** Returns the failure or null. OutOfMemoryError here means no free thread or process id. */
    private static String failureOf(final Step step) {
        try {
            step.run();
            return null;
        } catch (final IOException | RuntimeException | OutOfMemoryError problem) {
            return ProcessSandbox.describe(problem);
        }
    }

    private void publish() {
        final String found = directoryFault == null ? launchFault : directoryFault;
        if (timer.isShutdown() || UNTESTED.equals(found)) {
            return;
        }
        final boolean wasFaulty = fault != null && checked.getCount() == 0;
        if (found != null && !wasFaulty) {
            log.accept("not ready: " + found);
        } else if (found == null && wasFaulty) {
            log.accept("the host fault has cleared: sandboxes can start again");
        }
        fault = found;
        checked.countDown();
    }

    /** Stops further checks. One that is under way continues; see {@link #awaitEnd}. */
    @Override
    public void close() {
        timer.shutdown();
    }

    /** Waits for the periodic check that was under way when this was closed. */
    void awaitEnd(final long limitS) throws InterruptedException {
        timer.awaitTermination(limitS, TimeUnit.SECONDS);
    }
}
