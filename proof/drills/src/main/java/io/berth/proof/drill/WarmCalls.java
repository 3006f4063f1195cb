package io.berth.proof.drill;

import io.berth.errors.Failure;
import io.berth.proof.front.HttpCaller;
import io.berth.proof.harness.Concurrently;
import io.berth.proof.harness.DrillContext;
import java.net.URI;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** Calls functions in turn through one front end, at a steady rate and one call at a time. */
final class WarmCalls implements AutoCloseable {
    private static final long PERIOD_MS = 10;
    private static final int WARM_UP_CALLERS = 8;

    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private final AtomicLong ended = new AtomicLong();
    private final AtomicLong longestNs = new AtomicLong();
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();
    private final List<URI> functions;
    private final HttpCaller caller;
    private volatile boolean isPaused;

    /** Starts with some rounds of concurrent calls without a pause, which warm up the front end. */
    WarmCalls(final String frontEnd, final List<String> names, final int warmUpRounds) {
        functions = names.stream().map(name -> HttpCaller.invocations(frontEnd, name)).toList();
        caller = new HttpCaller(functions.get(0));
        thread.execute(() -> warmUp(warmUpRounds));
        thread.scheduleWithFixedDelay(this::callNext, 0, PERIOD_MS, TimeUnit.MILLISECONDS);
    }

    private void warmUp(final int rounds) {
        final AtomicLong next = new AtomicLong();
        final Runnable calls =
                () -> {
                    try (HttpCaller own = new HttpCaller(functions.get(0))) {
                        for (long turn = next.getAndIncrement();
                                turn < (long) rounds * functions.size() && !thread.isShutdown();
                                turn = next.getAndIncrement()) {
                            call(own, turn);
                        }
                    }
                };
        Concurrently.run(WARM_UP_CALLERS, calls);
    }

    private void callNext() {
        if (!isPaused) {
            call(caller, ended());
        }
    }

    private void call(final HttpCaller by, final long turn) {
        final long startNs = System.nanoTime();
        try {
            by.call(functions.get((int) (turn % functions.size())));
        } catch (final Failure failure) {
            failures.add(failure.getMessage());
        }
        longestNs.accumulateAndGet(System.nanoTime() - startNs, Math::max);
        ended.incrementAndGet();
    }

    long ended() {
        return ended.get();
    }

    /** Returns the duration of the longest call since this was last asked. */
    long takeLongestMs() {
        return TimeUnit.NANOSECONDS.toMillis(longestNs.getAndSet(0));
    }

    /** Makes no calls while the task runs. */
    <T> T pauseFor(final Supplier<T> task) {
        isPaused = true;
        try {
            return task.get();
        } finally {
            isPaused = false;
        }
    }

    /** Checks that all calls have succeeded so far. */
    void check(final DrillContext ctx) {
        ctx.check(
                failures.isEmpty(),
                "every call over HTTP succeeds",
                failures.size() + " failed, such as " + failures.peek());
    }

    @Override
    public void close() {
        thread.shutdown();
        try {
            thread.awaitTermination(1, TimeUnit.MINUTES);
        } catch (final InterruptedException ex) {
            Thread.currentThread().interrupt();
        }
        caller.close();
    }
}
