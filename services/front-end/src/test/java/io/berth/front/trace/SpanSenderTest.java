package io.berth.front.trace;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.berth.front.Healthy;
import io.berth.metrics.MetricsServer;
import io.berth.metrics.Samples;
import io.berth.testing.Eventually;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What collectors of each temper do to calls, metrics and the log. */
class SpanSenderTest implements Healthy {
    private static final String SENT = "berth_front_spans_sent_total";
    private static final String FAILED =
            "berth_front_spans_dropped_total{reason=\"export-failed\"}";
    private static final String OVERFLOWED =
            "berth_front_spans_dropped_total{reason=\"queue-full\"}";
    private static final int SPANS_A_CALL = 3;

    private final List<String> log = new CopyOnWriteArrayList<>();
    private final BlockingQueue<HttpExchange> exports = new LinkedBlockingQueue<>();
    private HttpServer collector;
    private SpanSender sender;
    private TracedRoutes routes;
    private volatile CallTrace lastTrace;

    @BeforeEach
    void start() throws IOException {
        collector = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        collector.createContext("/v1/traces", exports::add);
        collector.start();
        final TraceSettings settings =
                new TraceSettings(
                        TraceSettings.endpoint("", "127.0.0.1:" + collector.getAddress().getPort()),
                        Map.of("Authorization", "Bearer secret"),
                        1,
                        true);
        sender = new SpanSender(settings, "test", id -> null, log::add);
        sender.start();
        routes =
                new TracedRoutes(
                        settings,
                        trace -> {
                            lastTrace = trace;
                            sender.add(trace);
                        });
    }

    @AfterEach
    void end() {
        collector.stop(0);
        CloseHelper.closeAll(routes, sender);
    }

    private void call() throws IOException {
        assertEquals("200 1", routes.served.ask(TracedRoutes.INVOKE, "").summary());
    }

    private HttpExchange nextExport() throws InterruptedException {
        return Objects.requireNonNull(exports.poll(30, TimeUnit.SECONDS), "no export");
    }

    private static void respond(final HttpExchange export, final int status) throws IOException {
        export.getRequestBody().readAllBytes();
        export.sendResponseHeaders(status, -1);
        export.close();
    }

    private int metric(final String name) {
        final Matcher line =
                Pattern.compile("(?m)^" + Pattern.quote(name) + " (\\d+)")
                        .matcher(
                                new String(
                                        assertDoesNotThrow(() -> MetricsServer.scrape(this)),
                                        UTF_8));
        assertTrue(line.find(), name);
        return Integer.parseInt(line.group(1));
    }

    private void awaitMetric(final String name, final int expected) {
        Eventually.await(
                Duration.ofSeconds(30),
                () -> name + " is " + metric(name) + ", not " + expected + ": " + log,
                () -> metric(name) == expected);
    }

    @Test
    void shouldTellWhyACollectorRefusesAndSendAgainOnceItAccepts() throws Exception {
        call();
        respond(nextExport(), 401);
        awaitMetric(FAILED, SPANS_A_CALL);
        call();
        final HttpExchange export = nextExport();
        assertEquals("Bearer secret", export.getRequestHeaders().getFirst("Authorization"));
        respond(export, 200);
        awaitMetric(SENT, SPANS_A_CALL);
        assertTrue(log.size() == 1 && log.get(0).contains("(status 401)"), log::toString);
    }

    @Test
    void shouldServeCallsAndCountTheirSpansWhileTheCollectorIsDown() throws Exception {
        collector.stop(0);
        call();
        call();
        awaitMetric(FAILED, 2 * SPANS_A_CALL);
        assertTrue(log.size() == 1 && log.get(0).contains("ConnectException"), log::toString);
    }

    @Test
    void shouldServeCallsWithAFullQueueWhileTheCollectorHangs() throws Exception {
        call();
        nextExport();
        for (int i = 0; i < SpanSender.MAX_WAITING_CALLS; i++) {
            sender.add(lastTrace);
        }
        call();
        call();
        // The first export has not ended, so the calls did not wait for its timeout.
        assertEquals(
                List.of(2 * SPANS_A_CALL, 0, 0),
                List.of(metric(OVERFLOWED), metric(FAILED), metric(SENT)));
    }

    @Test
    void shouldSendWhatIsQueuedWhenItCloses() throws Exception {
        call();
        final CompletableFuture<Void> closed = CompletableFuture.runAsync(sender::close);
        respond(nextExport(), 200);
        closed.join();
        awaitMetric(SENT, SPANS_A_CALL);
    }

    @Override
    public void collect(final Samples samples) {
        sender.collect(samples);
    }
}
