package io.berth.proof.balance;

import io.berth.concurrent.BackgroundThread;
import io.berth.errors.Failure;
import io.berth.proof.front.HttpCaller;
import io.berth.proof.front.Turn;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/**
 * Closed-loop HTTP callers. Unlike wrk, they finish the calls that they have started, so long calls
 * are counted exactly and no call runs into the next turn.
 */
final class Callers {
    private final Histogram latenciesUs = new ConcurrentHistogram(3);
    private final AtomicLong failed = new AtomicLong();
    private final CompletableFuture<Long> startNs = new CompletableFuture<>();
    private final List<CompletableFuture<Long>> endsNs = new ArrayList<>();

    private Callers() {}

    /** Starts {@code callersEach} callers per URL together. Each makes at least one call. */
    static Callers start(final List<URI> urls, final int callersEach, final int seconds) {
        final Callers callers = new Callers();
        for (final URI url : urls) {
            for (int i = 0; i < callersEach; i++) {
                callers.endsNs.add(
                        CompletableFuture.supplyAsync(
                                () -> callers.call(url, seconds), Callers::inNewThread));
            }
        }
        callers.startNs.complete(System.nanoTime());
        return callers;
    }

    private static void inNewThread(final Runnable task) {
        BackgroundThread.daemon("berth-bench-caller", task).start();
    }

    /** Calls until the time is up or a call fails, and returns the time at which it stopped. */
    private long call(final URI url, final int seconds) {
        final long untilNs = startNs.join() + TimeUnit.SECONDS.toNanos(seconds);
        long nowNs = System.nanoTime();
        try (HttpCaller caller = new HttpCaller(url)) {
            do {
                final long beganNs = nowNs;
                caller.call();
                nowNs = System.nanoTime();
                latenciesUs.recordValue(TimeUnit.NANOSECONDS.toMicros(nowNs - beganNs));
            } while (nowNs - untilNs < 0);
        } catch (final Failure ex) {
            failed.incrementAndGet();
        }
        return System.nanoTime();
    }

    /** Waits for the last call. */
    Turn finish() {
        final long tookNs =
                endsNs.stream().mapToLong(end -> end.join() - startNs.join()).max().orElseThrow();
        return new Turn(
                latenciesUs.getTotalCount() * 1e9 / tookNs,
                latenciesUs.getValueAtPercentile(50) / 1e3,
                latenciesUs.getValueAtPercentile(99) / 1e3,
                failed.get());
    }
}
