package io.berth.system;

import static io.berth.system.TestCluster.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.client.InvocationFuture;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Calls a synthetic function at a constant rate from another thread, and keeps every call. */
final class SteadyLoad implements AutoCloseable {
    private final ScheduledExecutorService scheduler = Executors.newSingleThreadScheduledExecutor();
    private final Queue<InvocationFuture> calls = new ConcurrentLinkedQueue<>();

    SteadyLoad(
            final TestCluster cluster,
            final String function,
            final int perSecond,
            final Duration runTime,
            final Duration deadline) {
        // The first calls must not wait for the connection.
        cluster.client();
        scheduler.scheduleAtFixedRate(
                () -> calls.add(cluster.invoke(function, runTime, deadline)),
                0,
                TimeUnit.SECONDS.toNanos(1) / perSecond,
                TimeUnit.NANOSECONDS);
    }

    private long ended() {
        return calls.stream().filter(InvocationFuture::isDone).count();
    }

    /** Waits until this many more calls have ended. */
    void awaitMoreEnds(final int count) {
        final long target = ended() + count;
        eventually(count + " more ends", () -> ended() >= target);
    }

    /** Stops calling, waits for every call, and asserts that each one has succeeded. */
    void assertAllRan() {
        close();
        eventually("all calls to end", () -> ended() == calls.size());
        assertEquals(
                List.of(),
                calls.stream().map(InvocationFuture::join).filter(one -> !one.isOk()).toList());
    }

    @Override
    public void close() {
        scheduler.shutdown();
        eventually("the load to stop", scheduler::isTerminated);
    }
}
