package io.berth.proof.outage;

import io.berth.concurrent.BackgroundThread;
import io.berth.proof.load.LatencySummary;
import java.net.URI;
import java.time.Instant;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;

/** Calls {@link EchoFunctions} in an open loop, through the front ends in turn. Retries nothing. */
final class FrontEndTraffic implements AutoCloseable {
    private static final Endpoint READY = new Endpoint("/ready");
    private static final long READY_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final int SMALL_BYTES = 2_000;
    private static final int LARGE_BYTES = 200_000;

    // These are odd, so that both front ends get each kind of call.
    private static final int LARGE_EVERY = 25;
    private static final int SDK_EVERY = 3;

    /** A finished call. Its latency counts from the time at which it was due. */
    private record Call(long dueNs, long latencyNs) {}

    final Queue<String> failedCalls = new ConcurrentLinkedQueue<>();
    final Queue<String> failedProbes = new ConcurrentLinkedQueue<>();

    private final Queue<Call> calls = new ConcurrentLinkedQueue<>();
    private final List<URI> frontEnds;
    private final ScheduledExecutorService clock =
            Executors.newSingleThreadScheduledExecutor(BackgroundThread.daemons("berth-load"));
    private final ExecutorService senders =
            Executors.newCachedThreadPool(BackgroundThread.daemons("berth-load-http"));

    FrontEndTraffic(final List<URI> frontEnds) {
        this.frontEnds = frontEnds;
    }

    /** Calls the function once through each front end, and waits for the responses. */
    void callOnce(final Endpoint function) {
        for (int i = 0; i < frontEnds.size(); i++) {
            call(function, i, System.nanoTime());
        }
    }

    void callEvery(final Endpoint function, final long intervalNs, final long delayNs) {
        final long firstNs = System.nanoTime() + delayNs;
        repeat(
                delayNs,
                intervalNs,
                number -> call(function, number, firstNs + number * intervalNs));
    }

    /** Starts checking {@code /ready}, as a proxy does. */
    void probeReadiness() {
        repeat(
                0,
                READY_INTERVAL_NS,
                number -> {
                    final Endpoint.Reply reply = READY.get(frontEnd(number));
                    if (reply.status() != 200) {
                        failedProbes.add(describe(READY, number, reply));
                    }
                });
    }

    private void repeat(final long delayNs, final long intervalNs, final IntConsumer request) {
        final AtomicInteger sent = new AtomicInteger();
        clock.scheduleAtFixedRate(
                () -> {
                    final int number = sent.getAndIncrement();
                    senders.execute(() -> request.accept(number));
                },
                delayNs,
                intervalNs,
                TimeUnit.NANOSECONDS);
    }

    private void call(final Endpoint function, final int number, final long dueNs) {
        final UUID id = UUID.randomUUID();
        // Large payloads grow, so some are longer than any that a leader has accepted.
        final int length =
                number % LARGE_EVERY == 2
                        ? LARGE_BYTES + number
                        : Math.floorMod(id.hashCode(), SMALL_BYTES);
        final String text = id + "x".repeat(length);
        final String headers =
                number % SDK_EVERY == 0
                        ? "amz-sdk-invocation-id: "
                                + id
                                + "\r\namz-sdk-request: attempt=1; max=3\r\n"
                        : "";
        final Endpoint.Reply reply =
                function.post(frontEnd(number), headers, "{\"body\":\"" + text + "\"}");
        calls.add(new Call(dueNs, System.nanoTime() - dueNs));
        if (reply.status() != 200 || !reply.body().contains(text)) {
            failedCalls.add(describe(function, number, reply));
        }
    }

    private URI frontEnd(final int number) {
        return frontEnds.get(number % frontEnds.size());
    }

    private String describe(final Endpoint endpoint, final int number, final Endpoint.Reply reply) {
        return "request %d for %s%s through %s, at %s: %s"
                .formatted(
                        number,
                        endpoint.host(),
                        endpoint.path(),
                        frontEnd(number),
                        Instant.now(),
                        reply);
    }

    int ended() {
        return calls.size();
    }

    /** Returns the latencies of the calls that were due in a {@link System#nanoTime()} window. */
    LatencySummary latencies(final long fromNs, final long toNs) {
        final LatencySummary summary = new LatencySummary();
        calls.stream()
                .filter(call -> call.dueNs - fromNs >= 0 && call.dueNs - toNs < 0)
                .forEach(call -> summary.record(call.latencyNs));
        return summary;
    }

    /** Returns whether the traffic is closed and every request has finished. */
    boolean isOver() {
        return senders.isTerminated();
    }

    @Override
    public void close() {
        clock.shutdownNow();
        senders.shutdown();
    }
}
