package io.berth.front;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.front.http.Request;
import io.berth.front.http.Response;
import io.berth.front.http.Routes;
import io.berth.front.lookup.LeaderWatch;
import io.berth.metrics.MetricsServer;
import io.berth.metrics.Monitored;
import io.berth.metrics.Samples;
import io.berth.port.PortServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/** Serves {@code /live}, {@code /ready} and {@code /metrics} without a key: none names a tenant. */
final class HealthRoutes {
    static final String NO_LEADER =
            "the cluster does not respond: it is unreachable, has no leader, or does not"
                    + " know this front end's key";

    private static final String TEXT = "text/plain; charset=utf-8";
    private static final long CHECKED_NS = TimeUnit.MINUTES.toNanos(1);

    private final Monitored process;
    private final BooleanSupplier hasLeader;
    private final LongSupplier clock;
    private long lastPassedNs;
    private long previousPassedNs;
    private boolean isStopping;

    HealthRoutes(
            final Monitored process, final BooleanSupplier hasLeader, final LongSupplier clock) {
        this.process = process;
        this.hasLeader = hasLeader;
        this.clock = clock;
        lastPassedNs = clock.getAsLong() - CHECKED_NS;
        previousPassedNs = lastPassedNs;
    }

    void addTo(final Routes routes, final boolean metricsRequireTls) {
        routes.add("GET", "/live", request -> judge("live", process.whyNotLive()))
                .open()
                .allowsPlainText();
        routes.add("GET", "/ready", this::ready).open().allowsPlainText();
        routes.addWithOwnThread(
                        "GET",
                        "/metrics",
                        request ->
                                metricsRequireTls && !request.isSecure()
                                        ? refuseClearText()
                                        : metrics(process))
                .open()
                .allowsPlainText();
    }

    private synchronized CompletableFuture<Response> ready(final Request request) {
        final String whyNot = isStopping ? "it is stopping" : process.whyNotReady();
        if (whyNot != null) {
            return judge("ready", whyNot);
        }
        final boolean isAlone = !hasLeader.getAsBoolean();
        if (isAlone && request.query("strict") != null) {
            return judge("ready", NO_LEADER);
        }
        previousPassedNs = lastPassedNs;
        lastPassedNs = clock.getAsLong();
        return judge(
                isAlone ? "ready for warm functions only: " + LeaderWatch.AWAY : "ready", null);
    }

    /**
     * Fails {@code /ready} from now on, and returns whether a proxy checks it. A script that waits
     * for the start ends at its first success, but a proxy asks again.
     */
    synchronized boolean announceStop() {
        isStopping = true;
        return clock.getAsLong() - previousPassedNs < CHECKED_NS;
    }

    private static CompletableFuture<Response> judge(final String what, final String whyNot) {
        final String line = whyNot == null ? what : "not " + what + ": " + whyNot;
        return CompletableFuture.completedFuture(
                Response.of(whyNot == null ? 200 : 503, TEXT, (line + '\n').getBytes(UTF_8)));
    }

    private static Response refuseClearText() {
        return Response.of(
                PortServer.UPGRADE_REQUIRED,
                TEXT,
                ("/metrics requires TLS: use https, here or at "
                                + FrontEndSettings.METRICS_ADDRESS
                                + "\n")
                        .getBytes(UTF_8));
    }

    private static Response metrics(final Monitored process) {
        try {
            return Response.of(200, Samples.CONTENT_TYPE, MetricsServer.scrape(process));
        } catch (final IOException ex) {
            throw new UncheckedIOException(ex);
        }
    }
}
