package io.berth.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The front end, the control ports and the metrics servers still serve what a release served. */
@Tag("long")
@Tag("concurrent")
class ReleasedRoutesTest {
    private static final Duration LIMIT = Duration.ofSeconds(10);

    private static HttpSurface servers;
    private static HttpSurface withoutStore;

    @BeforeAll
    static void start() throws Exception {
        servers = new HttpSurface(true);
        servers.start();
        withoutStore = new HttpSurface(false);
        withoutStore.start();
    }

    @AfterAll
    static void stop() {
        CloseHelper.closeAll(servers, withoutStore);
    }

    /**
     * The whole answer is compared, and not only with {@link HttpSurface#NO_ROUTE}, because a
     * request for a route that is gone may fall through to another one.
     */
    @ParameterizedTest(name = "{0}")
    @MethodSource("io.berth.system.Released#afterFirst")
    void shouldAnswerEveryRouteWithTheSameStatus(final Released release) throws Exception {
        final List<String> released = release.lines("routes.txt");
        assertTrue(released.size() > 50, "nothing to compare");

        final List<String> changed = new ArrayList<>();
        for (final String line : released) {
            final String[] routeAndAnswer = line.split(HttpSurface.ARROW);
            final String answer =
                    (release.hasEventStore() ? servers : withoutStore).answerTo(routeAndAnswer[0]);
            if (!answer.equals(routeAndAnswer[1])) {
                changed.add(line + ", but now " + answer);
            }
        }
        assertEquals(List.of(), changed);
    }

    /** Otherwise a missing route could pass for one that answers 404 about a missing function. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "front-end GET /unknown",
                "node GET /unknown",
                "worker GET /unknown",
                "node-control POST /unknown",
                "events-control POST /unknown",
                "worker-control POST /unknown"
            })
    void shouldRecogniseARouteThatDoesNotExist(final String route) throws Exception {
        assertEquals(HttpSurface.NO_ROUTE, servers.answerTo(route));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("io.berth.system.Released#afterFirst")
    void shouldKeepTheNameAndTypeOfEveryMetric(final Released release) throws Exception {
        assertTrue(release.lines("metrics.txt").size() > 50, "nothing to compare");

        // A busy node leaves the cell's metrics out of a scrape, so one scrape may not have all.
        final long deadlineNs = System.nanoTime() + LIMIT.toNanos();
        List<String> missing;
        do {
            missing = release.missing("metrics.txt", servers.metrics());
        } while (!missing.isEmpty() && System.nanoTime() - deadlineNs < 0);
        assertEquals(List.of(), missing);
    }
}
