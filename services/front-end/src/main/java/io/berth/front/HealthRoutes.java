package io.berth.front;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.front.http.Response;
import io.berth.front.http.Routes;
import io.berth.metrics.MetricsServer;
import io.berth.metrics.Monitored;
import io.berth.metrics.Samples;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;

/** Serves {@code /live}, {@code /ready} and {@code /metrics} without a key: none names a tenant. */
final class HealthRoutes {
    private HealthRoutes() {}

    static void add(final Routes routes, final Monitored process) {
        routes.add("GET", "/live", request -> judge("live", process.whyNotLive()))
                .open()
                .allowsPlainText();
        routes.add("GET", "/ready", request -> judge("ready", process.whyNotReady()))
                .open()
                .allowsPlainText();
        routes.addWithOwnThread("GET", "/metrics", request -> metrics(process))
                .open()
                .allowsPlainText();
    }

    private static CompletableFuture<Response> judge(final String what, final String whyNot) {
        final String line = whyNot == null ? what : "not " + what + ": " + whyNot;
        return CompletableFuture.completedFuture(
                Response.of(
                        whyNot == null ? 200 : 503,
                        "text/plain; charset=utf-8",
                        (line + '\n').getBytes(UTF_8)));
    }

    private static Response metrics(final Monitored process) {
        try {
            return Response.of(200, Samples.CONTENT_TYPE, MetricsServer.scrape(process));
        } catch (final IOException ex) {
            throw new UncheckedIOException(ex);
        }
    }
}
