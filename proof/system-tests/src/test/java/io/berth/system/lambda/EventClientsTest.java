package io.berth.system.lambda;

import static io.berth.system.TestCluster.oneNode;
import static io.berth.testing.Texts.assertHas;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.events.EventClient;
import io.berth.events.EventInfo;
import io.berth.events.EventState;
import io.berth.events.Outcome;
import io.berth.events.Page;
import io.berth.front.FrontEndSettings;
import io.berth.front.access.AccessKey;
import io.berth.front.access.AccessKeys;
import io.berth.json.Json;
import io.berth.proof.harness.Harness;
import io.berth.system.TestCluster;
import io.berth.testing.Http;
import io.berth.testing.Program;
import io.berth.testing.ReferenceData;
import io.berth.wire.TraceHeader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.services.lambda.LambdaClient;
import software.amazon.awssdk.services.lambda.model.DestinationConfig;
import software.amazon.awssdk.services.lambda.model.InvokeResponse;
import software.amazon.awssdk.services.lambda.model.ResourceNotFoundException;

/** AWS's own clients on a cluster with an event store. The last test stops the store. */
@Tag("long")
@Timeout(180)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class EventClientsTest {
    private static final String TENANT = "default";
    private static final String ARN = "arn:aws:lambda:us-east-1:000000000000:function:";

    @TempDir static Path home;
    @AutoClose private static TestCluster cluster;
    private static AccessKey key;
    private static String ticket;
    private static LambdaClient sdk;
    private static EventClient store;
    private static SdkBytes code;

    @BeforeAll
    static void start() throws IOException {
        Program.require("python3");
        final AccessKeys keys = AccessKeys.loadOrMake(home.resolve("access.keys"));
        key = keys.add(TENANT);
        ticket = "Bearer " + key.ticket(Instant.now().plusSeconds(3_600));
        cluster =
                TestCluster.of(
                        oneNode()
                                .frontEnds(1)
                                .eventMembers(1)
                                .frontEndProperty(
                                        FrontEndSettings.ACCESS_KEYS, keys.file().toString()));
        store = cluster.store();
        sdk = cluster.sdk(cluster.url(0), key);
        code = ClientScripts.zipFunctions(home);
        create("source");
    }

    private static void create(final String name) {
        sdk.createFunction(
                ClientScripts.function(name, "python3.11", "function", code).publish(true).build());
    }

    /** Creates a function whose events stay in the store, where a test can read them. */
    private static void createPaused(final String name) {
        create(name);
        assertEquals(Outcome.OK, store.pause(TENANT, name, true));
    }

    private static void forbidRetries(final String name) {
        sdk.putFunctionEventInvokeConfig(put -> put.functionName(name).maximumRetryAttempts(0));
    }

    /** Sends an event with one field, and returns its ID. */
    private static String send(final String name, final String field, final String value) {
        final SdkBytes payload = SdkBytes.fromByteArray(Json.bytes(Map.of(field, value)));
        final InvokeResponse response =
                sdk.invoke(
                        call -> call.functionName(name).invocationType("Event").payload(payload));
        assertEquals("202 ", response.statusCode() + " " + response.payload().asUtf8String());
        return response.responseMetadata().requestId();
    }

    private static List<EventInfo> await(
            final String name, final EventState state, final int count) {
        final Supplier<List<EventInfo>> events =
                () -> store.list(TENANT, name, state, "", Page.MAX_ITEMS).items();
        cluster.await(count + " " + state + " of " + name, () -> events.get().size() >= count);
        assertEquals(count, events.get().size());
        return events.get();
    }

    private static List<String> awaitPayloads(final String name, final int count) {
        return await(name, EventState.WAITING, count).stream()
                .map(event -> new String(store.payload(TENANT, event.id()).orElseThrow(), UTF_8))
                .toList();
    }

    private static String run(
            final String program, final String script, final String... arguments) {
        return ClientScripts.run(home, cluster.url(0), key, program, script, arguments);
    }

    @Test
    void shouldRunEventsAndReportThemToDestinationsAndTheConsole() throws Exception {
        createPaused("successes");
        createPaused("failures");
        final DestinationConfig destinations =
                DestinationConfig.builder()
                        .onSuccess(to -> to.destination(ARN + "successes"))
                        .onFailure(to -> to.destination(ARN + "failures:$LATEST"))
                        .build();
        forbidRetries("source");
        sdk.updateFunctionEventInvokeConfig(
                update -> update.functionName("source").destinationConfig(destinations));
        assertEquals(
                destinations,
                sdk.getFunctionEventInvokeConfig(get -> get.functionName("source"))
                        .destinationConfig());

        final String good = send("source", "foo", "bar");
        final String bad = send("source", "fail", "boom");
        assertThrows(ResourceNotFoundException.class, () -> send("absent", "foo", "bar"));

        final JsonNode success = Json.MAPPER.readTree(awaitPayloads("successes", 1).get(0));
        assertEquals(good, success.at("/responsePayload/context/aws_request_id").asText());
        final JsonNode failure = Json.MAPPER.readTree(awaitPayloads("failures", 1).get(0));
        assertEquals(bad, failure.at("/requestContext/requestId").asText());

        final String page =
                Http.get(cluster.url(0) + "/page/events?function=source")
                        .header("Authorization", ticket)
                        .expect(200);
        final JsonNode shown = Json.MAPPER.readTree(page).at("/failed/0");
        assertEquals(bad, shown.path("id").asText(), page);
        assertTrue(shown.path("error").asText().contains("boom"), page);
        assertHas(page, "\"failures\",\"isPaused\":true,\"waiting\":1,");
    }

    @Test
    void shouldStopAFunctionThatSendsItselfEvents() {
        create("loop");
        forbidRetries("loop");
        send("loop", "resend", ticket);
        final String error = await("loop", EventState.FAILED, 1).get(0).error();
        assertHas(error, "HTTP Error 400");
        await("loop", EventState.DONE, TraceHeader.MAX_RUNS - 1);
    }

    @Test
    void shouldRespondAsRecorded() throws Exception {
        ClientScripts.assumeBoto3();
        create("configured");
        // The script compares the statuses even without the recordings.
        final String responses =
                run(
                        ClientScripts.PYTHON,
                        "events_recorded.py",
                        ReferenceData.LAMBDA.exists()
                                ? ReferenceData.LAMBDA.require().toString()
                                : "");
        final Path recordings = ReferenceData.LAMBDA.require();
        for (final Map.Entry<String, JsonNode> file :
                Json.MAPPER.readTree(responses).properties()) {
            final JsonNode recorded =
                    Json.MAPPER.readTree(
                            recordings.resolve(file.getKey() + ".snapshot.json").toFile());
            assertFalse(file.getValue().isEmpty(), file.getKey());
            for (final Map.Entry<String, JsonNode> test : file.getValue().properties()) {
                new RecordedAnswers(recorded.required(test.getKey())).compareAll(test.getValue());
            }
        }
    }

    @Test
    void shouldServeBoto3AndAcceptItsRetryOnce() throws Exception {
        ClientScripts.assumeBoto3();
        create("delayed");
        assertEquals(
                """
                202 after 1 retry: delayed WAITING 1h
                404 400
                ConflictException
                DISABLED None True
                a1 a2 b1
                a1 a2 and b1
                ResourceNotFoundException
                ResourceNotFoundException
                ValidationException
                """,
                run(ClientScripts.PYTHON, "events_with_boto3.py"));
        await("delayed", EventState.WAITING, 1);
    }

    @Test
    void shouldServeTheCommandLine() throws Exception {
        assumeTrue(Files.exists(Path.of("/usr/bin/aws")), "awscli is missing");
        createPaused("by-cli");
        assertEquals(
                "202\narn:aws:scheduler:us-east-1:000000000000:schedule/default/once\n",
                run("bash", "events-with-cli.sh"));
        assertEquals(List.of("1", "2"), awaitPayloads("by-cli", 2));
    }

    @Test
    void shouldDeleteConfigurationsWithTheirAliasVersionOrFunction() {
        create("gone");
        sdk.createAlias(alias -> alias.functionName("gone").name("a").functionVersion("1"));
        sdk.createAlias(alias -> alias.functionName("gone").name("b").functionVersion("$LATEST"));
        List.of("gone", "gone:1", "gone:a", "gone:b").forEach(EventClientsTest::forbidRetries);
        sdk.deleteAlias(alias -> alias.functionName("gone").name("a"));
        awaitConfigs("", "1", "b");
        sdk.deleteFunction(version -> version.functionName("gone:1"));
        awaitConfigs("", "b");
        sdk.deleteFunction(function -> function.functionName("gone"));
        awaitConfigs();
    }

    private static void awaitConfigs(final String... qualifiers) {
        cluster.await(
                "configurations for " + List.of(qualifiers),
                () ->
                        store.configs(TENANT, "gone").stream()
                                .map(config -> config.target().qualifier())
                                .sorted()
                                .toList()
                                .equals(List.of(qualifiers)));
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void shouldDeleteAFunctionOnlyByForceWhileTheStoreIsDown() {
        cluster.local().eventMembers().get(0).stop(Harness.LIMIT);

        cluster.berth().expect(1, "functions delete source").has("source is not deleted");
        cluster.berth()
                .expect(0, "functions delete source --force")
                .has("default/source: if it had an event configuration");
    }
}
