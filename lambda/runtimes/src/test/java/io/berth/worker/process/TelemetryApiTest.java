package io.berth.worker.process;

import static io.berth.testing.Texts.assertHas;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.berth.manifest.LogSettings;
import io.berth.worker.extension.Telemetry;
import io.berth.worker.sandbox.HostDriver.Call;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The Telemetry API, the Logs API, and the same events in a JSON log. */
class TelemetryApiTest extends PlayedSandbox {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String TELEMETRY = "PUT /2022-07-01/telemetry";
    private static final String HTTP =
            "'destination':{'protocol':'HTTP','URI':'http://sandbox.localdomain:4243/in?a=b'}";
    private static final String OK = "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n";

    private String id;
    private EmbeddedChannel agent;

    private void startAgent() {
        programs = List.of("/opt/extensions/agent");
        start();
        id = register("agent", "\"SHUTDOWN\"");
        agent = poll(id);
        actions.clear();
    }

    private String subscribe(final String route, final String fields) {
        return request(
                route, "Lambda-Extension-Identifier: " + id, "{" + fields.replace('\'', '"') + "}");
    }

    private static JsonNode json(final String text) {
        return assertDoesNotThrow(() -> JSON.readTree(text));
    }

    /** Accepts all batches that are due, and returns their records. */
    private List<JsonNode> receive() {
        final List<JsonNode> records = new ArrayList<>();
        for (String request = read(listener); !request.isEmpty(); request = ask(listener, OK)) {
            final String body = request.substring(request.indexOf("\r\n\r\n") + 4);
            assertHas(
                    request,
                    "POST /in?a=b HTTP/1.1\r\nHost: sandbox.localdomain:4243\r\n",
                    "Content-Length: " + body.length() + "\r\n");
            json(body).forEach(records::add);
        }
        return records;
    }

    private static String types(final List<JsonNode> records) {
        return String.join(
                " ",
                records.stream()
                        .map(record -> record.get("type").asText().replace("platform.", ""))
                        .toList());
    }

    @Test
    void shouldDeliverEverythingSinceTheStartInOrderWhenTheBufferTimeIsOver() {
        startAgent();
        extensionOutput.print("early\n");
        pass(50);
        final String fields =
                "'schemaVersion':'2022-12-13','types':['platform','function','extension'],'buffering':{'timeoutMs':100},"
                        + HTTP;
        assertTrue(subscribe(TELEMETRY, fields).endsWith("\"OK\""));
        assertHas(subscribe(TELEMETRY + "/", fields), " 200 ");
        deliver();
        runtimeOutput.print("{\"said\":1}");
        ask(runtime, post(RESPONSE, "", "123") + NEXT);
        elapse(95);
        assertEquals(List.of(), actions);
        elapse(5);

        final List<JsonNode> records = receive();
        assertEquals(
                "initStart extension telemetrySubscription initRuntimeDone extension initReport start function runtimeDone report",
                types(records));
        assertEquals("early", records.get(1).get("record").textValue());
        assertEquals("{\"said\":1}", records.get(7).get("record").textValue());
        assertEquals(3, records.get(8).at("/record/metrics/producedBytes").asInt());
        assertEquals("the-id", records.get(9).at("/record/requestId").asText());
        assertTrue(records.get(9).at("/record/metrics/initDurationMs").isNumber());
        assertEquals(List.of("connect 4243"), actions);
        assertHas(subscribe(TELEMETRY, fields), "Telemetry.SubscriptionClosed");
    }

    @Test
    void shouldSendTheOlderEventsOfTheLogsApiAsLinesOverTcp() {
        startAgent();
        subscribe(
                "PUT /2020-08-15/logs",
                "'schemaVersion':'2021-03-18','types':['platform'],'destination':{'protocol':'TCP','port':7}");
        assertHas(subscribe(TELEMETRY, "'types':['platform']," + HTTP), "but not both");
        deliver();
        exit(0, 1);

        final List<JsonNode> records = read(listener).lines().map(TelemetryApiTest::json).toList();
        assertEquals(
                "logsSubscription extension start runtimeDone fault end report", types(records));
        assertEquals("failure", records.get(3).at("/record/status").asText());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'destination':{'protocol':'HTTP','URI':'http://other.invalid:80'}",
                "'destination':{'protocol':'HTTP','URI':'http://127.0.0.1:80'}",
                "'destination':{'protocol':'HTTP','URI':'http://sandbox.localdomain:80@other.invalid:80'}",
                "'destination':{'protocol':'HTTP','URI':'http://sandbox.localdomain.invalid:80'}",
                "'destination':{'protocol':'HTTP','URI':'https://sandbox.localdomain:80'}",
                "'destination':{'protocol':'HTTP','URI':'http://sandbox.localdomain'}",
                "'destination':{'protocol':'HTTP','URI':'http://sandbox:80/\\r\\nEvil: 1'}",
                "'destination':{'protocol':'TCP','port':9001}",
                "'destination':{'protocol':'TCP'}",
                "'destination':[]",
                "'buffering':{'maxBytes':1e12}," + HTTP,
                "'buffering':{'timeoutMs':1}," + HTTP,
                "'schemaVersion':'2020-08-15'," + HTTP,
                "'types':['other']," + HTTP
            })
    void shouldRefuseAnInvalidSubscriptionAndConnectNowhere(final String fields) {
        startAgent();
        final String answer = subscribe(TELEMETRY, "'types':['platform']," + fields);
        assertHas(answer, " 400 ", "Telemetry.ValidationError");
        pass(2_000);
        assertEquals(List.of(), actions);
    }

    @Test
    void shouldDeliverNothingInTheHostsNetworkAndSaySo() {
        hasOwnPorts = false;
        startAgent();
        assertHas(subscribe(TELEMETRY, "'types':['platform']," + HTTP), " 202 ");
        pass(2_000);
        assertEquals(List.of(), actions);
    }

    @Test
    void shouldRepeatABatchUntilItIsAcceptedAndFollowNoRedirect() {
        isListening = false;
        startAgent();
        subscribe(TELEMETRY, "'types':['platform']," + HTTP);
        elapse(1_100);
        isListening = true;
        elapse(100);
        final String batch = read(listener);
        assertHas(batch, "platform.initStart");
        ask(
                listener,
                "HTTP/1.1 307 Moved\r\nLocation: http://other.invalid:1/\r\nContent-Length: 0\r\n\r\n");
        elapse(1_000);
        assertEquals(batch, read(listener));

        ask(listener, "HTTP/1.1 500 Oops\r\nContent-Length: 99999\r\n\r\n" + "x".repeat(20_000));
        assertFalse(listener.isOpen());
        elapse(1_000);
        assertEquals("initStart telemetrySubscription", types(receive()));
        assertEquals(List.of("connect 4243"), actions.stream().distinct().toList());
    }

    @Test
    void shouldBoundItsMemoryAndCountWhatItDrops() {
        startAgent();
        subscribe(TELEMETRY, "'types':['function']," + HTTP);
        deliver();
        runtimeOutput.print(("x".repeat(999) + "\n").repeat(3_000));
        elapse(2_000);
        final int used = Telemetry.POOL_BYTES - telemetryBytes.availablePermits();
        assertTrue(used > 0 && used < 3 * (256 << 10), used + " bytes");

        final List<JsonNode> records = receive();
        assertHas(types(records), "logsDropped");
        assertEquals(
                3_000,
                records.stream()
                        .mapToInt(record -> record.at("/record/droppedRecords").asInt(1))
                        .sum());
        runtimeOutput.print(("x".repeat(999) + "\n").repeat(200));
        elapse(100);
        kill();
        pass(0);
        assertEquals(Telemetry.POOL_BYTES, telemetryBytes.availablePermits());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldKeepPlatformEventsWhenOutputHasFilledTheBuffer(final boolean isPoolEmpty) {
        if (isPoolEmpty) {
            telemetryBytes.drainPermits();
        }
        final int free = telemetryBytes.availablePermits();
        startAgent();
        subscribe(
                TELEMETRY, "'schemaVersion':'2022-12-13','types':['platform','function']," + HTTP);
        deliver();
        runtimeOutput.print("a short line\n".repeat(10_000));
        ask(runtime, post(RESPONSE, "", "1") + NEXT);
        elapse(1_100);

        final String types = types(receive());
        assertHas(types, "logsDropped", "function runtimeDone report");
        assertEquals(free, telemetryBytes.availablePermits());
    }

    @Test
    void shouldDeliverBeforeAFreezeAndBeforeShutdown() {
        startAgent();
        subscribe(TELEMETRY, "'types':['function'],'buffering':{'timeoutMs':30000}," + HTTP);
        runtimeOutput.print("first\n");
        ask(runtime, NEXT);
        elapse(1_500);
        assertFalse(isFrozen);
        assertEquals("function", types(receive()));
        elapse(50);
        assertTrue(isFrozen);

        stop();
        runtimeOutput.print("last");
        exit(0, 0);
        assertEquals("", read(agent));
        assertEquals("last", receive().get(0).get("record").asText());
        elapse(5);
        assertHas(read(agent), "SHUTDOWN");
    }

    @Test
    void shouldSendTheLinesOfAJsonLogAsObjects() {
        logging = new LogSettings(true, "INFO", "INFO", "");
        startAgent();
        subscribe(TELEMETRY, "'schemaVersion':'2022-12-13','types':['function']," + HTTP);
        runtimeOutput.print("{\"said\":1}\n{\"cut\":\n{},{}\n");
        elapse(1_100);
        assertEquals(
                List.of("{\"said\":1}", "\"{\\\"cut\\\":\"", "\"{},{}\""),
                receive().stream().map(record -> record.get("record").toString()).toList());
    }

    private List<String> tailAt(final String applicationLevel, final String systemLevel) {
        logging = new LogSettings(true, applicationLevel, systemLevel, "");
        start();
        final Call call = deliver();
        runtimeOutput.print(
                """
                {"in":{"level":"FATAL"},"say":"\\"level\\":","level" : "debug"}
                text
                {"level":"WARNING"}
                """);
        ask(runtime, post(RESPONSE, "", "1") + NEXT);
        return call.tail()
                .lines()
                .map(
                        line ->
                                line.startsWith("{")
                                        ? json(line)
                                                .path("type")
                                                .asText(json(line).path("level").asText())
                                        : line)
                .toList();
    }

    @Test
    void shouldLogPlatformRecordsAndFilterByLevel() {
        assertEquals(
                List.of("platform.start", "text", "WARNING", "platform.report"),
                tailAt("INFO", "INFO"));
        assertEquals(
                List.of(
                        "platform.start",
                        "debug",
                        "text",
                        "WARNING",
                        "platform.runtimeDone",
                        "platform.report"),
                tailAt("DEBUG", "DEBUG"));
        assertEquals(List.of("WARNING"), tailAt("WARN", "WARN"));
    }

    @Test
    void shouldKeepAnUncaughtPythonExceptionAtTheLevelError() {
        final String exception = "{\"log_level\": \"ERROR\", \"errorType\": \"ValueError\"}\n";
        logging = new LogSettings(true, "ERROR", "WARN", "");
        start();
        final Call call = deliver();
        runtimeOutput.print(exception + "{\"log_level\": \"ERROR\", \"level\": \"INFO\"}\n");
        ask(runtime, post(RESPONSE, "", "1") + NEXT);
        assertEquals(exception, call.tail());
    }
}
