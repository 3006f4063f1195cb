package io.berth.front;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.front.http.Routes;
import io.berth.front.http.Served;
import io.berth.metrics.Samples;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HealthRoutesTest implements Healthy {
    private volatile long nowNs;
    private volatile boolean hasLeader = true;
    private final HealthRoutes health = new HealthRoutes(this, () -> hasLeader, () -> nowNs);
    @AutoClose private Served served;

    @Override
    public void collect(final Samples samples) {}

    @BeforeEach
    void serve() throws IOException {
        final Routes routes = new Routes();
        health.addTo(routes, false);
        served = new Served(routes);
    }

    private String get(final String path) throws IOException {
        return served.ask("GET " + path, "").summary().strip();
    }

    @ParameterizedTest
    @CsvSource({"0, 0, false", "1, 0, false", "2, 59, true", "2, 60, false"})
    void shouldTurnUnreadyWhenStoppingAndWaitOnlyForAProxy(
            final int checks, final int secondsAgo, final boolean waits) throws IOException {
        for (int i = 0; i < checks; i++) {
            assertEquals("200 ready", get("/ready"));
        }
        nowNs = TimeUnit.SECONDS.toNanos(secondsAgo);

        assertEquals(waits, health.announceStop());
        assertEquals("503 not ready: it is stopping", get("/ready"));
        assertEquals("200 live", get("/live"));
    }

    @Test
    void shouldFailOnlyTheStrictCheckWhileItServesWithoutALeader() throws IOException {
        assertEquals("200 ready", get("/ready?strict"));

        hasLeader = false;

        assertEquals(
                "200 ready for warm functions only: the cluster has no leader or is unreachable",
                get("/ready"));
        assertEquals("503 not ready: " + HealthRoutes.NO_LEADER, get("/ready?strict"));
    }

    @Test
    void shouldRefuseOnlyTheMetricsInClearTextIfTheyRequireTls() throws IOException {
        assertTrue(get("/metrics").startsWith("200 "));
        served.close();
        final Routes routes = new Routes();
        health.addTo(routes, true);
        served = new Served(routes);

        assertEquals(
                "426 /metrics requires TLS: use https, here or at berth.front.metrics.address",
                get("/metrics"));
        assertEquals("200 live", get("/live"));
        assertEquals("200 ready", get("/ready"));
    }
}
