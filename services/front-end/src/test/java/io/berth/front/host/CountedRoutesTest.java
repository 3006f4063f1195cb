package io.berth.front.host;

import static io.berth.front.host.ServedHosts.PUBLIC_URL;
import static io.berth.front.host.ServedHosts.protectedRoute;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.management.ThreadMXBean;
import io.berth.aws.FunctionName;
import io.berth.client.protocol.EndReason;
import io.berth.control.requests.HttpActivity;
import io.berth.control.requests.HttpQuery;
import io.berth.control.requests.HttpStats;
import io.berth.control.requests.RouteActivity;
import io.berth.front.access.LoopbackAuthenticator;
import io.berth.front.figures.HttpFigures;
import io.berth.front.figures.ServedRequest;
import io.berth.front.http.CallEnding;
import io.berth.front.http.Peer;
import io.berth.front.http.Request;
import io.berth.front.http.Routes;
import io.berth.front.http.Served;
import io.berth.front.page.HttpPage;
import io.berth.front.url.FunctionUrl;
import io.berth.json.Json;
import io.berth.routes.Authorizer;
import io.berth.routes.HttpRoute;
import io.berth.routes.PayloadFormat;
import io.berth.routes.Site;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A line of figures is: requests, 4xx, 5xx, and the 5xx that workers do not count. */
class CountedRoutesTest {
    private static final int MAX_SERIES = 8;
    private static final HttpQuery SHOP = new HttpQuery("shop", "");

    private volatile long nowMs;
    private volatile Request last;
    private final HttpFigures figures = new HttpFigures(MAX_SERIES, () -> nowMs, System::nanoTime);
    @AutoClose private ServedHosts front;

    @BeforeEach
    void serve() throws IOException {
        front =
                new ServedHosts(
                        Hosts.LOCAL,
                        new LoopbackAuthenticator(),
                        server ->
                                server.countIn(
                                        (request, status, tookNs) -> {
                                            last = request;
                                            figures.count(request, status, tookNs);
                                        }));
        put("shop", route("/items/{id}", "f:live"));
    }

    private static HttpRoute route(final String path, final String function) {
        return new HttpRoute("GET", path, function, PayloadFormat.V2);
    }

    private void put(final String tenant, final HttpRoute... routes) {
        front.put(tenant, new Site("web", "", List.of(), Site.Stage.DEFAULT, List.of(routes)));
    }

    private List<String> counted(final HttpQuery query) {
        return figures.query(query).routes().stream()
                .map(CountedRoutesTest::line)
                .sorted()
                .toList();
    }

    private static String line(final RouteActivity one) {
        final HttpStats hour = one.hour();
        return "%s %s %s: %s %s %s %s"
                .formatted(
                        one.name().route(),
                        one.name().function(),
                        RouteActivity.nameOf(one.version()),
                        hour.requests(),
                        hour.clientErrors(),
                        hour.serverErrors(),
                        hour.httpOnlyErrors());
    }

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '"',
            value = {
                "{'statusCode':200}, 2 0 0 0",
                "{'statusCode':404}, 2 2 0 0",
                "{'statusCode':504}, 2 0 2 2",
                "{'statusCode':7},   2 0 2 2",
                "!{},                2 0 2 0"
            })
    void shouldCountResultsUnderTheRouteAndNotThePath(final String result, final String expected)
            throws IOException {
        front.results.put("f:live", result);
        front.ask("GET /items/1", "");
        front.ask("GET /items/2", "");
        assertEquals(List.of("GET /items/{id} f $LATEST: " + expected), counted(SHOP));
        assertEquals(List.of(), counted(new HttpQuery("blog", "")));
        assertEquals(List.of(), counted(new HttpQuery("shop", "g")));
    }

    @ParameterizedTest
    @CsvSource({
        "FUNCTION_CONCURRENCY, (none): 1 1 0 0",
        "NO_LABELLED_WORKER,   (none): 1 0 1 0",
        "UNKNOWN_FUNCTION,     (none): 1 0 1 0",
        "START_FAILED,         $LATEST: 1 0 1 0"
    })
    void shouldBlameAVersionOnlyForItsOwnFailedStart(final EndReason reason, final String expected)
            throws IOException {
        front.refusals.put("f", reason);
        front.ask("GET /items/1", "");
        assertEquals(List.of("GET /items/{id} f " + expected), counted(SHOP));
    }

    @Test
    void shouldCountTheGatewaysOwnResponses() throws IOException {
        put("shop", protectedRoute("GET", "/a", PayloadFormat.V2, new Authorizer.Closed("no")));
        assertEquals(403, front.ask("GET /a", "").status());
        assertEquals(404, front.ask("GET /b", "").status());
        assertEquals(
                413,
                front.served
                        .send(
                                "GET /a HTTP/1.1\r\nHost: web.shop.localhost\r\nContent-Length: 99999999\r\n\r\n")
                        .head()
                        .status());
        assertEquals(404, front.served.ask("GET /a", "", "Host: none.shop.localhost").status());
        assertEquals(
                List.of("(no route)  (none): 1 1 0 0", "GET /a f (none): 2 2 0 0"), counted(SHOP));
    }

    @Test
    void shouldCountAFunctionUrlOnItsHostAndItsPathButNoInventedOne() throws IOException {
        final FunctionUrl url =
                new FunctionUrl(
                        new FunctionName("shop", "f").withQualifier("live"), "0".repeat(32));
        front.put("shop", "f", new HostContent.OfUrl(url, PUBLIC_URL, false));
        front.served.ask("GET /", "", "Host: f.shop.localhost");
        front.served.ask("GET " + url.path() + "/", "", "Host: localhost");
        front.served.ask("GET /url/shop/g/" + "1".repeat(32) + "/", "", "Host: localhost");
        assertEquals(List.of("URL:live f $LATEST: 2 0 0 0"), counted(SHOP));
    }

    @Test
    void shouldCountAStreamThatIsCutOffAsAServerError() throws IOException {
        put(
                "shop",
                new HttpRoute("GET", "/s", "f", PayloadFormat.V2, Authorizer.PUBLIC, null, true));
        for (final String result : List.of("1", "!{}")) {
            front.results.put("f", result);
            final Peer peer = front.served.connect();
            peer.send(Peer.request("GET /s", "", "Host: web.shop.localhost"));
            assertEquals(200, peer.head().status());
        }
        assertEquals(List.of("GET /s f $LATEST: 2 0 1 0"), counted(SHOP));
    }

    @ParameterizedTest
    @CsvSource({"500, RETURNED, 1 0 1 1", "500, FAILED, 1 0 1 0", "200, LOST, 1 0 1 1"})
    void shouldWaitForTheEndOfAStreamToKnowWhetherItsWorkerCountsIt(
            final int status, final CallEnding ending, final String expected) throws IOException {
        front.ask("GET /items/1", "");
        final CompletableFuture<CallEnding> end = new CompletableFuture<>();
        last.servedBy(7, 0, end);
        figures.count(last, status, 1);
        figures.advance();
        end.complete(ending);
        assertEquals("GET /items/{id} f 7: " + expected, counted(SHOP).get(1));
    }

    @Test
    void shouldGiveUpRoutesBeforeVersionsAndLeaveRoomForOtherTenants() throws IOException {
        final int routes = 2 * MAX_SERIES + 3;
        put(
                "shop",
                IntStream.range(0, routes)
                        .mapToObj(i -> route("/" + i, "f" + i))
                        .toArray(HttpRoute[]::new));
        put("blog", route("/", "b"));
        for (int i = 0; i < routes; i++) {
            front.ask("GET /" + i, "");
        }
        front.served.ask("GET /", "", "Host: web.blog.localhost");
        final List<String> lines = counted(SHOP);
        assertEquals(2 * MAX_SERIES + 1, lines.size());
        assertEquals(
                List.of("(other)  (none): 3 0 0 0", "(other) f10 $LATEST: 1 0 0 0"),
                lines.subList(0, 2));
        assertEquals(List.of("GET / b $LATEST: 1 0 0 0"), counted(new HttpQuery("blog", "")));

        nowMs += TimeUnit.HOURS.toMillis(1);
        figures.advance();
        front.ask("GET /18", "");
        assertEquals(List.of("GET /18 f18 $LATEST: 1 0 0 0"), counted(SHOP));
    }

    @Test
    void shouldKeepEachMinuteOfTheLastHour() throws IOException {
        front.ask("GET /items/1", "");
        figures.advance();
        nowMs += TimeUnit.MINUTES.toMillis(59);
        front.ask("GET /items/1", "");
        front.ask("GET /items/1", "");
        final HttpActivity activity = figures.query(SHOP);
        final List<HttpStats> minutes = activity.minutes().get("web");
        assertEquals(
                List.of(1L, 0L, 2L, 2L),
                List.of(
                        minutes.get(0).requests(),
                        minutes.get(58).requests(),
                        minutes.get(59).requests(),
                        activity.routes().get(0).recent().requests()));
        nowMs += TimeUnit.MINUTES.toMillis(1);
        assertEquals(List.of("GET /items/{id} f $LATEST: 2 0 0 0"), counted(SHOP));
    }

    @Test
    void shouldListAFailureAfterManySuccessesWithoutItsQuery() throws IOException {
        front.results.put("f:live", "{'statusCode':500}");
        front.ask("GET /items/" + "x".repeat(500) + "?token=secret", "");
        front.results.clear();
        for (int i = 0; i < 15; i++) {
            front.ask("GET /items/" + i + "?token=secret", "");
        }
        final List<ServedRequest> requests = figures.requests(SHOP);
        assertEquals(11, requests.size());
        assertEquals("/items/14", requests.get(0).path());
        assertEquals(
                List.of(500, 200),
                List.of(requests.get(10).status(), requests.get(10).path().length()));
        assertEquals(List.of(), figures.requests(new HttpQuery("blog", "")));
    }

    @Test
    void shouldCountWithoutAllocating() throws IOException {
        front.ask("GET /items/1", "");
        final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long least = Long.MAX_VALUE;
        for (int i = 0; i < 500; i++) {
            final long before = threads.getCurrentThreadAllocatedBytes();
            figures.count(last, 500, 1_000_000);
            least = Math.min(least, threads.getCurrentThreadAllocatedBytes() - before);
        }
        assertEquals(0, least);
    }

    @Test
    void shouldShowTheConsoleItsTenantsFiguresOfThisFrontEndWithoutALeader() throws IOException {
        front.tenants.add(Set.of("default"));
        put("default", route("/", "d"));
        front.results.put("d", "{'statusCode':503}");
        front.served.ask("GET /", "", "Host: web.default.localhost");
        front.ask("GET /items/1", "");
        final Routes routes = new Routes();
        new HttpPage(
                        figures,
                        query -> {
                            throw new IOException("no leader");
                        })
                .addTo(routes);
        try (Served console = new Served(routes)) {
            final JsonNode page = get(console, "/page/http");
            for (final String at :
                    List.of(
                            "/hour",
                            "/minutes/59",
                            "/sites/0/minutes/59",
                            "/routes/0/recent",
                            "/rows/0/hour")) {
                assertEquals(1, page.at(at + "/requests").asInt(), at);
                assertEquals(1, page.at(at + "/serverErrors").asInt(), at);
                assertTrue(page.at(at + "/p99Ns").asLong() > 0, at);
            }
            assertEquals("d", page.at("/rows/0/name").asText());
            assertEquals(1, page.get("unanswered").size());
            assertEquals(
                    "$LATEST", get(console, "/page/http?function=d").at("/rows/0/name").asText());
            assertEquals(List.of("503"), get(console, "/page/requests").findValuesAsText("status"));
        }
    }

    private static JsonNode get(final Served console, final String path) throws IOException {
        return Json.MAPPER.readTree(console.ask("GET " + path, "", "Host: localhost").body());
    }
}
