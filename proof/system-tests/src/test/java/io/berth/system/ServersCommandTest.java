package io.berth.system;

import static io.berth.system.TestCluster.awaitOutput;
import static io.berth.system.TestCluster.oneNode;
import static io.berth.system.TestCluster.parse;
import static io.berth.testing.Texts.assertHas;
import static io.berth.testing.Texts.assertHasRow;
import static io.berth.testing.Texts.assertLacks;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpServer;
import io.berth.catalog.Catalog;
import io.berth.concurrent.Await;
import io.berth.errors.UserError;
import io.berth.functions.LambdaCatalog;
import io.berth.metrics.HttpAddress;
import io.berth.proof.harness.Harness;
import io.berth.testing.Berth;
import io.berth.testing.Http;
import io.berth.transport.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code berth servers}, and what the other commands and Lambda's API make of its functions. */
@Tag("long")
@Tag("concurrent")
@Timeout(200)
class ServersCommandTest {
    private static final String FUNCTIONS = "/2015-03-31/functions/";

    private static TestCluster cluster;
    private static Berth berth;

    @TempDir private Path directory;

    @BeforeAll
    static void start() {
        cluster =
                TestCluster.of(
                        oneNode().frontEnds(1),
                        local -> TlsFiles.set(local.node(0), HttpAddress.KEY, unusedAddress()));
        berth = cluster.berth();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static String unusedAddress() {
        return "127.0.0.1:" + new FreePorts().nextPair();
    }

    @Test
    void shouldGiveAServerItsSlotsTwiceOnlyIfToldTo() {
        final String address = unusedAddress();
        berth.ok("servers attach first --no-wait", address);

        berth.expect(2, "servers attach second", address).has("default/first", "--allow-duplicate");
        berth.expect(2, "servers attach first", address + "/v1").has("--allow-duplicate");
        berth.expect(1, "functions describe second");

        berth.ok("servers attach second --no-wait --allow-duplicate", address);
        berth.ok("servers attach second --no-wait --slots 2", address);
    }

    @Test
    void shouldKeepTheSettingsThatASecondAttachOmits() {
        final String address = unusedAddress();
        assertHas(
                berth.ok("servers attach kept --slots 3 --health ready --no-wait", address),
                "function default/kept is created with a timeout of 1m");
        berth.ok("servers attach kept --timeout 5s --no-wait", "HTTP://" + address + "/");

        final JsonNode servers = parse(berth.ok("servers list kept --json")).get("servers");
        assertEquals(1, servers.size());
        assertEquals("http://" + address, servers.at("/0/url").asText());
        assertEquals(3, servers.at("/0/slots").asInt());
        assertEquals("/ready", servers.at("/0/healthCheck").asText());
        assertHasRow(berth.ok("functions describe kept"), "timeout 5s", "http://" + address);

        assertHas(berth.ok("servers drain kept", address), "is empty and drained");
        assertHasRow(berth.ok("servers list"), "http://" + address + " drained 3 0");
        assertHas(berth.ok("servers detach kept", address), "is empty and detached");
        assertHas(berth.ok("servers list kept"), "no servers");
        berth.expect(1, "servers drain kept", address).has("default/kept has no server " + address);
        berth.ok("functions delete kept");
    }

    @Test
    void shouldShowAServerThroughACallAFailureAndADrain() throws Exception {
        final CountDownLatch released = new CountDownLatch(1);
        final AtomicInteger health = new AtomicInteger(200);
        final String url = startServer(health, released);
        assertHasRow(berth.ok("servers attach shown --health /health", url), url + " healthy 1 0");
        final String name =
                parse(berth.ok("servers list shown --json")).at("/servers/0/name").asText();

        final CompletableFuture<HttpResponse<String>> held =
                Http.invoke(cluster.url(0), "shown", "{}").sendAsync();
        cluster.await("a busy slot", () -> metrics().contains(series("busy_slots", url) + " 1"));
        assertHas(Http.invoke(cluster.url(0), "shown", "{}").expect(429), "of the healthy servers");
        assertHas(
                berth.ok("explain shown"), "on " + url, "NO_SERVER", "more servers, or more slots");
        final String forOwner =
                berth.ok("explain shown --key", cluster.directory().resolve("keys/front-end.key"));
        assertHas(forOwner, "on " + name);
        assertLacks(forOwner, url);
        final String inConsole =
                Http.get(cluster.url(0) + "/page/calls?function=shown").expect(200);
        assertHas(inConsole, name + " had the lowest share of busy slots");
        assertLacks(inConsole, url);

        final CompletableFuture<String> drain =
                CompletableFuture.supplyAsync(
                        () -> berth.ok("servers drain shown", name),
                        work -> new Thread(work).start());
        awaitOutput(berth, "servers list shown", "draining");
        assertFalse(drain.isDone());
        released.countDown();
        assertEquals(200, held.join().statusCode());
        assertHas(drain.join(), url + " is empty and drained");
        cluster.await(
                "the call in the metrics",
                () -> metrics().contains(series("calls_total", url) + " 1"));

        health.set(500);
        berth.expect(1, "servers undrain shown --wait 2s", url)
                .has("failing", "health check returned status 500 (seen by worker-0)");
        assertHas(metrics(), "server=\"" + url + "\",state=\"failing\"");
        assertHas(Http.invoke(cluster.url(0), "shown", "{}").expect(503), "has no healthy server");
        final String overview = Http.get(cluster.url(0) + "/page/overview").expect(200);
        assertHas(overview, name, "FAILING", "its health check returned status 500");
        assertLacks(overview, url);

        final String logs = berth.ok("logs shown");
        assertHas(logs, "a server is not healthy");
        assertLacks(logs, url);

        health.set(200);
        awaitOutput(berth, "servers list shown", "healthy");
    }

    /** Starts a server whose calls end when they are released, and returns its URL. */
    private static String startServer(final AtomicInteger health, final CountDownLatch released)
            throws IOException {
        final HttpServer server =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext(
                "/",
                exchange -> {
                    try (exchange) {
                        final boolean isCheck =
                                exchange.getRequestURI().getPath().equals("/health");
                        Await.until(Harness.LIMIT, () -> isCheck || released.getCount() == 0);
                        exchange.sendResponseHeaders(isCheck ? health.get() : 200, -1);
                    }
                });
        server.start();
        cluster.own(
                () -> {
                    released.countDown();
                    server.stop(0);
                });
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    private static String metrics() {
        return Http.get("http://" + cluster.node(0).httpAddress() + "/metrics").expect(200);
    }

    private static String series(final String name, final String url) {
        return "berth_server_%s{function=\"shown\",server=\"%s\",tenant=\"default\"}"
                .formatted(name, url);
    }

    @Test
    void shouldLetOnlyAnOperatorAttachServersAndSeeTheirAddresses() {
        final String address = unusedAddress();
        final Path key = directory.resolve("owner.key");
        berth.ok(
                "keys add shopkeeper --role owner --tenants shop",
                Berth.BERTH.ok("keys make", key).strip());
        final Berth owner = berth.with("--key", key);
        berth.expect(1, "servers attach shop/api --health /secret --wait 2s", address)
                .has("gets no calls until its health check passes: cannot connect: ");

        owner.expect(1, "servers attach shop/other", address).has("needs an operator's key");
        owner.expect(1, "servers drain shop/api", address).has("needs an operator's key");
        owner.expect(1, "servers list").has("needs an operator's key");
        owner.expect(1, "servers list --tenant default").has("an owner of tenant default");
        berth.expect(1, "functions describe shop/other");
        for (final String command :
                new String[] {"servers list shop/api", "functions describe shop/api"}) {
            final String shown = owner.ok(command) + owner.ok(command + " --json");
            assertHas(shown, "server-", "cannot connect");
            assertLacks(shown, address, "/secret");
        }
    }

    @Test
    void shouldSayWhatAFunctionOnServersCannotHave() throws IOException {
        final Path code = Files.writeString(directory.resolve("app.py"), "def handler(e, c): pass");
        berth.ok("servers attach plain --no-wait", unusedAddress());
        berth.ok("servers create library");
        berth.expect(2, "servers create plain").has("is for attached HTTP servers");
        berth.expect(2, "servers attach library", unusedAddress()).has("is for the worker library");
        berth.ok("functions create sandboxed");

        berth.expect(2, "functions set plain --code", code)
                .has("runs on servers, so it has no code");
        berth.expect(2, "functions set plain --env A=b").has("runs on servers, so it has no code");
        berth.expect(2, "functions create plain --synthetic").has("so it has no code");
        berth.expect(2, "functions set plain --memory 256").has("so it has no memory size");
        berth.expect(2, "functions set plain --provisioned 1").has("no provisioned concurrency");
        berth.expect(2, "functions set plain --per-sandbox 2").has("servers attach --slots");
        final UserError scheduled =
                assertThrows(
                        UserError.class,
                        () ->
                                cluster.ask(
                                        cell -> {
                                            final Catalog catalog = cell.catalog(warning -> {});
                                            LambdaCatalog.of(catalog)
                                                    .provision(
                                                            catalog.read(
                                                                    cell.nameOf(
                                                                            "default", "plain")),
                                                            1);
                                            return catalog;
                                        }));
        assertHas(scheduled.getMessage(), "no provisioned concurrency");
        berth.expect(2, "functions publish plain").has("so it has no versions");
        berth.expect(2, "servers attach sandboxed", unusedAddress()).has("cannot have servers");
        berth.expect(2, "servers attach plain ftp://host").has("must look like http://");
        berth.expect(2, "servers attach", unusedAddress(), unusedAddress())
                .has("name the function first");
        berth.expect(2, "servers attach plain --slots 0", unusedAddress()).has("1 to 10000");

        assertHas(berth.ok("functions set plain --reserved 4"), "reserved concurrency is 4");
        assertHas(berth.ok("functions create plain --max-queued 7"), "queue limit is 7");
        assertHasRow(berth.ok("functions list"), "default plain 1 SERVER");
        assertHas(berth.ok("functions url plain"), "http://");
        berth.ok("routes add web GET / plain");
        assertHas(berth.ok("functions describe plain --json"), "\"http\"");
    }

    @Test
    void shouldManageAFunctionOnServersThroughLambdasApi() {
        berth.ok("servers create api");

        assertHas(cluster.send("GET", FUNCTIONS, "").body(), "\"FunctionName\":\"api\"");
        assertHas(cluster.send("GET", FUNCTIONS + "api", "").body(), "\"Timeout\":60", "Active");
        assertResponse(
                200, "\"Timeout\":9", "PUT", FUNCTIONS + "api/configuration", "{'Timeout':9}");
        assertResponse(
                200,
                ":2",
                "PUT",
                "/2017-10-31/functions/api/concurrency",
                "{'ReservedConcurrentExecutions':2}");
        assertResponse(
                400,
                "no memory size",
                "PUT",
                FUNCTIONS + "api/configuration",
                "{'MemorySize':256}");
        assertResponse(400, "no code", "PUT", FUNCTIONS + "api/configuration", "{'Handler':'a.b'}");
        assertResponse(400, "no versions", "POST", FUNCTIONS + "api/versions", "{}");
        assertResponse(204, "", "DELETE", FUNCTIONS + "api", "");
    }

    private static void assertResponse(
            final int status,
            final String part,
            final String method,
            final String path,
            final String json) {
        final HttpResponse<String> response = cluster.send(method, path, json);
        assertEquals(status, response.statusCode(), response.body());
        assertHas(response.body(), part);
    }
}
