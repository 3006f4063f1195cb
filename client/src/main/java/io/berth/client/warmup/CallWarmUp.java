package io.berth.client.warmup;

import io.berth.concurrent.BackgroundThread;
import io.berth.transport.DriverDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Makes the JVM compile the path of a call before traffic needs it. Calls run at once until the
 * process is ready, and then on idle CPU. A failure only ends the warm-up.
 */
public final class CallWarmUp implements AutoCloseable {

    /** After these calls, the classes are loaded and the code is no longer interpreted. */
    public static final int FIRST_CALLS = 400;

    private static final long FIRST_LIMIT_MS = 5_000;
    private static final long LIMIT_NS = TimeUnit.MINUTES.toNanos(5);
    private static final long SLICE_NS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long PAUSE_MS = 50;
    private static final long LONGEST_PAUSE_MS = 800;
    private static final long CLOSE_LIMIT_MS = 3_000;

    /** The warm-up takes about 12 MiB, and must not take them from real streams. */
    private static final long MIN_SHARED_MEMORY = 128 << 20;

    /** With fewer cores, as under a CPU quota, the warm-up would delay real calls. */
    private static final boolean HAS_SPARE_CORES = Runtime.getRuntime().availableProcessors() > 2;

    private final CompletableFuture<Void> ready = new CompletableFuture<>();
    private final BackgroundThread thread =
            new BackgroundThread("berth-warm-up", CLOSE_LIMIT_MS, this::run);
    private final WarmUpSettings settings;
    private final Callable<CallPath> opener;
    private final LongSupplier realCalls;
    private final BooleanSupplier wasIdle;
    private final Consumer<String> log;
    private int done;

    /** A private copy of what a process uses for a call. */
    public interface CallPath extends AutoCloseable {
        /** Makes calls for about this long, and returns their number, which is at least 1. */
        int callFor(long durationNs) throws Exception;

        @Override
        void close();
    }

    CallWarmUp(
            final WarmUpSettings settings,
            final Callable<CallPath> opener,
            final LongSupplier realCalls,
            final BooleanSupplier wasIdle,
            final Consumer<String> log) {
        this.settings = settings;
        this.opener = opener;
        this.realCalls = realCalls;
        this.wasIdle = wasIdle;
        this.log = log;
        if (settings.calls() == 0) {
            ready.complete(null);
        } else {
            ready.completeOnTimeout(
                    null,
                    Math.max(FIRST_LIMIT_MS, settings.waitFor().toMillis()),
                    TimeUnit.MILLISECONDS);
            thread.start();
        }
    }

    /**
     * Starts the warm-up on a thread of its own, unless it is turned off. Real calls count towards
     * its calls.
     */
    public static CallWarmUp start(
            final WarmUpSettings settings,
            final Callable<CallPath> opener,
            final LongSupplier realCalls,
            final Consumer<String> log) {
        return new CallWarmUp(
                settings,
                () -> {
                    if (DriverDirectory.sharedMemory().toFile().getUsableSpace()
                            < MIN_SHARED_MEMORY) {
                        throw new IOException(
                                "it needs "
                                        + (MIN_SHARED_MEMORY >> 20)
                                        + " MiB free in "
                                        + DriverDirectory.sharedMemory());
                    }
                    return opener.call();
                },
                realCalls,
                new IdleCores(Path.of("/proc/stat"))::wereEnough,
                log);
    }

    /** Completes when the process may take traffic, at the latest after 5 s or the wait. */
    public CompletableFuture<Void> ready() {
        return ready;
    }

    private void run() {
        final long startNs = System.nanoTime();

        String failure = "";
        try (CallPath path = opener.call()) {
            while (!isWarm() && !thread.isStopped() && (!ready.isDone() || awaitIdleCpu(startNs))) {
                done += path.callFor(SLICE_NS);
                if (done >= FIRST_CALLS
                        && (realCalls.getAsLong() > 0
                                || System.nanoTime() - startNs >= settings.waitFor().toNanos())) {
                    ready.complete(null);
                }
            }
        } catch (final Exception problem) {
            failure = ": " + Objects.toString(problem.getMessage(), problem.toString());
        } finally {
            ready.complete(null);
        }
        if (!thread.isStopped()) {
            log.accept(
                    (isWarm() ? "warmed up with " : "the warm-up ended early after ")
                            + done
                            + " internal calls"
                            + failure);
        }
    }

    private boolean isWarm() {
        return done + realCalls.getAsLong() >= settings.calls();
    }

    private boolean awaitIdleCpu(final long startNs) {
        // This discards the period of the warm-up's own calls.
        wasIdle.getAsBoolean();
        long pauseMs = PAUSE_MS;
        long calledBefore = realCalls.getAsLong();
        while (System.nanoTime() - startNs < LIMIT_NS && !thread.pause(pauseMs) && !isWarm()) {
            final long called = realCalls.getAsLong();
            if (wasIdle.getAsBoolean() && (HAS_SPARE_CORES || called == calledBefore)) {
                return true;
            }
            calledBefore = called;
            pauseMs = Math.min(2 * pauseMs, LONGEST_PAUSE_MS);
        }
        return false;
    }

    @Override
    public void close() {
        thread.close();
    }
}
