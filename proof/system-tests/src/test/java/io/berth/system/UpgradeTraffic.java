package io.berth.system;

import static io.berth.system.TestCluster.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.proof.harness.Harness;
import io.berth.system.lambda.NotingFunction;
import io.berth.testing.Http;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;

/** Sends calls, routed requests and events through two front ends, and retries nothing. */
final class UpgradeTraffic implements AutoCloseable {
    private static final long PAUSE_MS = 100;

    private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(3);
    private final List<String> urls;
    private final Path notes;

    /** Each request holds a permit of its front end. */
    private final List<Semaphore> frontEnds =
            List.of(new Semaphore(3, true), new Semaphore(3, true));

    private final List<AtomicInteger> counts = new ArrayList<>();
    private final Queue<String> acknowledged = new ConcurrentLinkedQueue<>();
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();

    private interface Sender {
        void send(String url, int number) throws Exception;
    }

    /**
     * Needs a {@link NotingFunction} named {@code note}, and a site {@code web} that responds with
     * the path.
     */
    UpgradeTraffic(final List<String> urls, final Path notes) {
        this.urls = urls;
        this.notes = notes;
        repeat((url, number) -> note(url, "RequestResponse", number, 200));
        repeat((url, number) -> note(url, "Event", number, 202));
        repeat(
                (url, number) -> {
                    final String response =
                            Http.sendToHost(
                                    URI.create(url).getPort(),
                                    "web.default.localhost",
                                    "GET /page-" + number,
                                    "");
                    assertTrue(
                            response.startsWith("200 ") && response.contains("/page-" + number),
                            response);
                });
    }

    private void repeat(final Sender sender) {
        final AtomicInteger count = new AtomicInteger();
        counts.add(count);
        threads.scheduleWithFixedDelay(
                () -> send(sender, count.incrementAndGet()), 0, PAUSE_MS, TimeUnit.MILLISECONDS);
    }

    private void send(final Sender sender, final int number) {
        try {
            if (frontEnds.get(number % 2).tryAcquire(0, TimeUnit.SECONDS)) {
                try {
                    sender.send(urls.get(number % 2), number);
                } finally {
                    frontEnds.get(number % 2).release();
                }
            }
        } catch (final Exception | AssertionError failure) {
            failures.add(failure.toString());
        }
    }

    private void note(final String url, final String type, final int number, final int status) {
        final HttpResponse<String> response =
                Http.invoke(url, "note", "\"" + notes + '|' + type + number + "|20\"")
                        .header("X-Amz-Invocation-Type", type)
                        .send();
        assertEquals(status, response.statusCode(), response::body);
        assertTrue(response.headers().firstValue("X-Amz-Function-Error").isEmpty(), response::body);
        acknowledged.add(type + number);
    }

    /** Takes a front end out of service during an action, as an operator does at a proxy. */
    void without(final int frontEnd, final Runnable action) {
        frontEnds.get(frontEnd).acquireUninterruptibly(counts.size());
        try {
            action.run();
        } finally {
            frontEnds.get(frontEnd).release(counts.size());
        }
    }

    /**
     * Waits until each front end has served each kind of request again, and requires that none has
     * failed.
     */
    void assertFlows(final String step) {
        final Map<AtomicInteger, Integer> before =
                counts.stream().collect(Collectors.toMap(count -> count, AtomicInteger::get));
        eventually(
                "requests after " + step,
                () -> counts.stream().allMatch(count -> count.get() > before.get(count) + 2));
        assertEquals(List.of(), List.copyOf(failures), step);
    }

    /**
     * Stops sending, and returns the sorted names of the calls and events that were acknowledged.
     */
    List<String> stop() throws InterruptedException {
        threads.shutdown();
        assertTrue(threads.awaitTermination(Harness.LIMIT.toSeconds(), TimeUnit.SECONDS));
        assertEquals(List.of(), List.copyOf(failures));
        return acknowledged.stream().sorted().toList();
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
