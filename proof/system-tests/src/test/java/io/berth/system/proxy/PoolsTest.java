package io.berth.system.proxy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.client.ServerPayload;
import io.berth.client.protocol.EndReason;
import io.berth.ops.local.Signal;
import io.berth.storage.Sha256;
import io.berth.system.SharedCluster;
import io.berth.system.TestCluster;
import io.berth.testing.Http;
import io.berth.testing.Program;
import io.berth.wire.WaitWords;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Pools from files, before servers that the tests script. */
@Tag("long")
@Timeout(300)
class PoolsTest extends ProxyFixture {
    private static final String USAGE = "{\"usage\":{\"prompt_tokens\":9,\"completion_tokens\":4}}";
    private static int pools;

    /** The heads that the servers have got, after their names. */
    private final BlockingQueue<String> arrived = new LinkedBlockingQueue<>();

    /** A request for /hold ends when it gets a permit. */
    private final Semaphore held = new Semaphore(0);

    private String file;

    @BeforeEach
    void name() {
        site = "p" + ++pools;
    }

    @AfterEach
    void letRequestsEnd() {
        held.release(100);
    }

    private String server(final String name) throws IOException {
        return cluster.own(
                        new Wire.Server(
                                caller -> {
                                    while (true) {
                                        final String head = caller.head();
                                        if (head.startsWith("POST")) {
                                            caller.until("\"}");
                                        }
                                        arrived.add(name + ' ' + head);
                                        if (head.contains(" /hold")) {
                                            held.acquire();
                                        }
                                        caller.send(
                                                "HTTP/1.1 200 OK|Content-Length: "
                                                        + USAGE.length()
                                                        + "||"
                                                        + USAGE);
                                    }
                                }))
                .address();
    }

    private Path write(final String text) throws IOException {
        file = text;
        return Files.writeString(directory.resolve("pool.yaml"), "pool: " + site + '\n' + text);
    }

    private String apply(final String text, final Object... options) throws IOException {
        return berth("apply " + write(text), options);
    }

    private static String berth(final String words, final Object... more) {
        return cluster.berthByAddress().ok(words, more);
    }

    private static String digestOf(final String key) {
        return "sha256:" + Sha256.of(key.getBytes(UTF_8));
    }

    private Wire post(final String path, final String key, final String body) throws IOException {
        return request(
                        "POST " + path,
                        "Authorization: Bearer %s|Api-Key: %1$s|Content-Length: %d|"
                                .formatted(key, body.length()))
                .send(body);
    }

    private Wire post(final String path, final String key) throws IOException {
        return post(path, key, "{\"model\":\"alpha\"}");
    }

    private String next() throws InterruptedException {
        return Objects.requireNonNull(
                arrived.poll(30, TimeUnit.SECONDS), "a server gets a request");
    }

    private void awaitQueue(final String row) {
        cluster.await(row, () -> berth("teams list", site).replaceAll(" +", " ").contains(row));
    }

    private void applyTeams() throws IOException {
        apply(
                "protocol: openai\nservers: [{url: '%s', models: alpha}, {url: '%s', models: beta}]\nteams:\n  chat: {keys: '%s', priority: high}\n  batch: {keys: '%s', priority: low}\n"
                        .formatted(
                                server("a"),
                                server("b"),
                                digestOf("chat-key"),
                                digestOf("batch-key")));
    }

    @Test
    void shouldServeTheHigherTeamFirstAndAnotherModelAtOnce() throws Exception {
        applyTeams();
        post("/hold", "batch-key");
        final String head = next();
        assertTrue(head.contains("X-Berth-Team: batch") && !head.contains("batch-key"), head);
        post("/second", "batch-key");
        awaitQueue("batch alpha 1");
        final Wire urgent = post("/urgent", "chat-key");
        awaitQueue("chat alpha 1");
        assertStatus(200, post("/other", "batch-key", "{\"model\":\"beta\"}").head());
        assertTrue(next().startsWith("b POST /other"));

        held.release();
        assertTrue(next().startsWith("a POST /urgent") && next().startsWith("a POST /second"));
        final JsonNode line = logged("/urgent");
        assertEquals(
                "chat alpha 9 4",
                Stream.of("team", "model", "promptTokens", "completionTokens")
                        .map(field -> line.path(field).asText())
                        .collect(Collectors.joining(" ")));
        assertTrue(urgent.head().contains("X-Berth-Call-Id: " + line.path("callId").asText()));
        final String story = berth("explain", line.path("callId").asText());
        assertTrue(
                story.matches(
                        "(?s).*team +chat.*model +alpha.*"
                                + line.path("server").asText()
                                + ".*why queued.*"),
                story);
    }

    @Test
    void shouldShowTheQueueAndTheTokensOfEachTeamInTheMetrics() throws Exception {
        applyTeams();
        apply(file.replace("priority: low", "limit: 1"));
        assertStatus(200, post("/", "batch-key").head());
        next();
        post("/hold", "batch-key");
        next();
        post("/waits", "batch-key");
        awaitQueue("batch alpha 1");

        final String ofNode = "http://" + cluster.node(0).httpAddress() + "/metrics";
        awaitMetrics(
                ofNode,
                "team_slots 1.0",
                "team_held_slots 1.0",
                "team_waiting_requests 1.0",
                "pool_waiting_requests 1.0",
                "pool_longest_wait_seconds ");
        assertTrue(Http.get(ofNode).expect(200).contains("berth_pool_stranded_slots{"));
        awaitMetrics(
                SharedCluster.metricsUrl(cluster),
                "pool_requests_total 1.0",
                "pool_unserved_requests_total 0.0",
                "pool_queue_seconds_total ",
                "pool_prompt_tokens_total 9.0",
                "pool_cached_tokens_total 0.0",
                "pool_completion_tokens_total 4.0");
    }

    /** Each sample is one of the team batch, without its labels and the prefix of its name. */
    private void awaitMetrics(final String url, final String... samples) {
        final String labels = "\\{[^}]*function=\"" + site + "\"[^}]*team=\"batch\"[^}]*}";
        for (final String sample : samples) {
            cluster.await(
                    sample,
                    () ->
                            Http.get(url)
                                    .expect(200)
                                    .replaceAll(labels, "")
                                    .contains("\nberth_" + sample));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"off", "5m"})
    void shouldRefuseARevokedKeyEvenIfItsRequestWaits(final String outage) throws Exception {
        berth("policy set --outage", outage);
        applyTeams();
        final Wire running = post("/hold", "batch-key");
        next();
        final Wire waiting = post("/waits", "batch-key");
        awaitQueue("batch alpha 1");

        apply(file.replace(digestOf("batch-key"), digestOf("new-key")));

        assertStatus(401, waiting.head());
        held.release();
        assertStatus(200, running.head());
        assertStatus(401, post("/late", "batch-key").head());
        assertStatus(200, post("/new", "new-key").head());
        assertTrue(next().startsWith("a POST /new"));
    }

    @Test
    void shouldRefuseAWaitingRequestWhoseModelIsRemoved() throws Exception {
        applyTeams();
        apply(file + "queue: {timeout: 1h}\n");
        post("/hold", "chat-key");
        next();
        final Wire waiting = post("/waits", "batch-key");
        awaitQueue("batch alpha 1");

        apply(file.replace("models: alpha", "models: gamma"));

        assertStatus(404, waiting.head());
        assertStatus(404, post("/unknown", "batch-key").head());
        assertEquals("batch", logged("/unknown").path("team").asText());
    }

    @Test
    void shouldOpenAPoolWithTeamsOnlyIfTheFileSaysSo() throws Exception {
        applyTeams();
        final String cutOff = file.substring(0, file.indexOf("teams:"));

        cluster.berthByAddress().expect(2, "apply", write(cutOff));
        assertStatus(401, post("/", "none").head());
        apply(cutOff + "teams: {}\n");
        assertStatus(200, post("/", "none").head());
    }

    @Test
    void shouldExplainAWaitThatTimedOut() throws Exception {
        applyTeams();
        apply(file + "queue: {timeout: 1s}\n");
        post("/hold", "chat-key");
        next();

        final String head = post("/waits", "chat-key").head();
        assertStatus(429, head);
        final String story =
                berth("explain", head.replaceFirst("(?s).*X-Berth-Call-Id: ([^|]+).*", "$1"));
        assertTrue(story.matches("(?s).*why refused +no healthy server had a free slot.*"), story);
        held.release();
    }

    @Test
    void shouldLeaveNoWayPastTheKeys() throws Exception {
        applyTeams();
        berth("routes add %s GET /added %1$s".formatted(site));
        final String url =
                TestCluster.parse(berth("functions url %s --auth none --json".formatted(site)))
                        .path("path")
                        .asText();

        assertStatus(401, request("GET /added", "X-Berth-Team: chat|").head());
        assertTrue(
                Program.of("curl --silent --noproxy *", cluster.url(0) + url)
                        .ok()
                        .contains("invalid_api_key"));
        assertEquals(
                EndReason.POOL_IS_SHARED,
                cluster.client().invoke(site, new byte[0]).join().reason());
        assertNull(arrived.peek());
    }

    @Test
    void shouldTakeTheTeamFromAnAuthorizer() throws Exception {
        final String authorizer =
                cluster.own(
                                new Wire.Server(
                                        caller -> {
                                            caller.head();
                                            final String team =
                                                    caller.until("\"]").contains("\"ada\"")
                                                            ? "chat"
                                                            : "strangers";
                                            final String result =
                                                    "{\"isAuthorized\":true,\"context\":{\"team\":\""
                                                            + team
                                                            + "\"}}";
                                            caller.send(
                                                            "HTTP/1.1 200 OK|Connection: close|Content-Length: "
                                                                    + result.length()
                                                                    + "||"
                                                                    + result)
                                                    .rest();
                                        }))
                        .address();
        berth("servers attach auth", authorizer);
        apply(
                "servers: ['%s']\nroutes: [{route: $default, authorizer: auth, authorizer-type: simple}]\nteams: {chat: {}}\n"
                        .formatted(server("a")));

        assertStatus(403, request("GET /", "Authorization: bob|").head());
        assertStatus(200, request("GET /", "Authorization: ada|").head());
        assertTrue(next().contains("X-Berth-Team: chat"));
    }

    @Test
    void shouldLetALaterTurnWaitForItsServerWhileAnotherIsFree() throws Exception {
        apply(
                "protocol: openai\nservers: ['%s', '%s']\nsticky: {wait: 1m}\n"
                        .formatted(server("a"), server("b")));
        final String chat =
                "{\"messages\":[{\"role\":\"user\",\"n\":1},{\"role\":\"assistant\",\"n\":2}],\"model\":\"alpha\"}";
        post("/hold", "", chat);
        final char home = next().charAt(0);
        post("/turn", "", chat);
        awaitQueue(WaitWords.HOME);
        assertStatus(200, post("/other", "").head());
        assertNotEquals(home, next().charAt(0));

        held.release();
        assertTrue(next().startsWith(home + " POST /turn"));
    }

    @Test
    void shouldTakeAnotherServerBeforeTheQueueTimesOut() throws Exception {
        apply(
                "servers: ['%s', '%s']\nsticky: {by: header.X-User, wait: 1m}\nqueue: {timeout: 4s}\n"
                        .formatted(server("a"), server("b")));
        request("GET /hold", "X-User: ada|");
        next();

        assertStatus(200, request("GET /", "X-User: ada|").head());
    }

    @Test
    void shouldExportWhatCommandsHaveBuiltAndChangeNothingForAWrongFile() throws Exception {
        berth(
                "servers attach %s %s --slots 3 --cancel --timeout 5m"
                        .formatted(site, server("a").replace("127.0.0.1", "localhost")));
        berth("routes add shop POST /items %s --sticky cookie.id --auth iam".formatted(site));
        final String exported = berth("export", site);
        final String rest = exported.substring(exported.indexOf('\n') + 1) + '\n';
        assertTrue(apply(rest).contains("is unchanged"), exported);

        final String error =
                cluster.berthByAddress()
                        .expect(
                                2,
                                "apply",
                                write("limit: 999999\n" + rest.replace("slots: 3", "slots: 4")))
                        .text();
        assertTrue(error.contains("pool.yaml:2: the limit"), error);
        assertTrue(
                apply("servers: []\nroutes: []\n", "--dry-run")
                        .contains("- route POST /items of site shop"));
        assertEquals(exported, berth("export", site));
    }

    @Test
    void shouldDrainARemovedServerAndServeTheAddressOfANewName() throws Exception {
        apply("servers: ['%s']\n".formatted(server("old")));
        final Wire running = request("GET /hold", "");
        next();
        final String named = server("new").replace("127.0.0.1", "localhost");
        final Path changed = write("servers: ['%s']\nhost-header: server\n".formatted(named));
        final CompletableFuture<String> applied =
                CompletableFuture.supplyAsync(() -> berth("apply", changed));
        cluster.await(
                "the new server",
                () -> berth("servers list", site).matches("(?s)(?=.*draining).*healthy.*"));
        assertStatus(200, request("GET /", "").head());
        assertTrue(next().matches("(?s)new .*Host: " + named + ".*"));
        assertFalse(applied.isDone());

        held.release();
        assertStatus(200, running.head());
        assertTrue(applied.join().contains("is changed"));
        assertTrue(apply(file).contains("is unchanged"));
        assertTrue(
                cluster.berthByAddress()
                        .expect(
                                2,
                                "apply",
                                write("servers: [{url: '%s', dns: false}]\n".formatted(named)))
                        .text()
                        .contains("is attached with 'dns: true'"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldRefuseOneAddressUnderTwoNames(final boolean followsDns) throws Exception {
        final String address = server("a");
        final Path twice =
                write(
                        "servers:\n- %s\n- {url: '%s', dns: %s}\n"
                                .formatted(
                                        address,
                                        address.replace("127.0.0.1", "localhost"),
                                        followsDns));

        assertTrue(
                cluster.berthByAddress()
                        .expect(2, "apply", twice)
                        .text()
                        .matches("(?s).*pool.yaml:4: .* would get the slots of both.*"));
        cluster.berthByAddress().expect(1, "functions describe", site);
    }

    @Test
    void shouldForgetTheKeysOfADeletedPool() throws Exception {
        applyTeams();
        berth("routes delete %s --all".formatted(site));
        berth("functions delete", site);
        berth("servers attach", site, server("c"));
        berth("routes add %s ANY $default %1$s".formatted(site));

        assertStatus(200, request("GET /", "").head());
    }

    @Test
    void shouldSendAnInvokeToAPathBelowTheServersOwn() throws Exception {
        apply("servers: ['%s/v1']\n".formatted(server("a")));
        final byte[] body = "{\"model\":\"alpha\"}".getBytes(UTF_8);

        assertEquals(
                USAGE,
                new String(
                        cluster.client()
                                .invoke(site, ServerPayload.of("/chat?x=1", body))
                                .join()
                                .orThrow(),
                        UTF_8));
        assertTrue(next().startsWith("a POST /v1/chat?x=1 "));
        assertFalse(
                cluster.client().invoke(site, ServerPayload.of("/../admin", body)).join().isOk());
        assertNull(arrived.peek());
    }

    @Test
    void shouldFreeTheSlotsOfADeadFrontEndOnAnOperatorsWord() throws Exception {
        apply("servers: ['%s']\ntimeouts: {first-byte: 1h}\n".formatted(server("a")));
        request("GET /hold", "");
        next();
        cluster.strike(Signal.KILL, cluster.frontEnd(0));
        cluster.await("the front end's exit", () -> !cluster.frontEnd(0).isRunning());
        held.release();
        cluster.local().frontEnds().start();
        cluster.local().frontEnds().awaitReady();
        awaitQueue("a silent front end holds 1 slots");

        berth("servers release", site);
        assertStatus(200, request("GET /", "").head());
    }
}
