package io.berth.front.logs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.front.access.AccessKeys;
import io.berth.front.access.KeyAuthenticator;
import io.berth.front.control.Input;
import io.berth.front.http.Caller;
import io.berth.front.http.Peer;
import io.berth.front.http.Routes;
import io.berth.front.http.Served;
import io.berth.front.misdirected.OtherService;
import io.berth.json.Json;
import io.berth.logs.search.LogEvent;
import io.berth.logs.search.LogPosition;
import io.berth.logs.search.LogScan;
import io.berth.logs.search.LogSlice;
import io.berth.logs.search.LogStream;
import io.berth.logs.search.ScanMerger;
import io.berth.logs.search.SliceBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The function {@code f} has 25,000 lines, ten in each millisecond. Bodies use ' for quotes. */
class LogsRoutesTest {
    private static final int LINES = 25_000;
    private static final String F = "'logGroupName': '/aws/lambda/f'";
    private static final String STREAM = F + ", 'logStreamName': '[$LATEST]w'";

    @AutoClose private static Served open;
    @AutoClose private static Served withKeys;

    @BeforeAll
    static void serve(@TempDir final Path directory) throws IOException {
        final Routes routes = new Routes();
        new LogsRoutes(LogsRoutesTest::scan, tenant -> List.of("g", "f", "fa", "of-" + tenant))
                .addTo(routes);
        routes.refuse(OtherService.REQUESTS);
        open = new Served(routes);
        final AccessKeys keys = AccessKeys.loadOrMake(directory.resolve("access.keys"));
        withKeys = new Served(routes, new KeyAuthenticator(keys, Clock.systemUTC()), Served.ROOMY);
    }

    private static LogSlice scan(final LogScan scan) {
        final SliceBuilder slice = new SliceBuilder(scan.lines());
        if (scan.reads(0, "w")) {
            for (int i = 0; i < LINES; i++) {
                slice.add(
                        new LogEvent(
                                new LogPosition(i / 10, "w", 0, i % 10 - 9), Integer.toString(i)));
            }
            slice.add(new LogStream("[$LATEST]w", 0, LINES / 10 - 1));
        }
        if (scan.reads(2, "w")) {
            slice.add(new LogStream("[2]w", 5, 900));
        }
        return slice.build(LogPosition.startOf(LINES), Map.of());
    }

    private static Peer.Answer ask(final Served served, final String operation, final String fields)
            throws IOException {
        return served.ask(
                "POST /",
                '{' + fields.replace('\'', '"') + '}',
                "X-Amz-Target: Logs_20140328." + operation,
                "Authorization: AWS4-HMAC-SHA256 Credential=a/20260301/eu-west-1/logs/aws4_request, SignedHeaders=host, Signature=00");
    }

    private static JsonNode call(final String operation, final String fields) throws IOException {
        final Peer.Answer answer = ask(open, operation, fields);
        assertEquals(200, answer.status(), answer.body());
        return Json.MAPPER.readTree(answer.body());
    }

    /** Returns the values of one field on each page. */
    private static List<List<String>> pages(
            final String operation, final String fields, final String field) throws IOException {
        final List<List<String>> pages = new ArrayList<>();
        String token = "";
        do {
            final JsonNode page = call(operation, fields + token);
            pages.add(page.findValuesAsText(field).stream().map(String::strip).toList());
            token = page.has("nextToken") ? ", 'nextToken': " + page.get("nextToken") : "";
        } while (!token.isEmpty());
        return pages;
    }

    private static List<String> numbers(final int from, final int until) {
        return IntStream.range(from, until).mapToObj(Integer::toString).toList();
    }

    @Test
    void shouldPageBetweenTwoTimesThatAreBothIncluded() throws IOException {
        assertEquals(
                List.of(numbers(10, 17), numbers(17, 24), numbers(24, 30)),
                pages(
                        "FilterLogEvents",
                        F + ", 'startTime': 1, 'endTime': 2, 'limit': 7",
                        "message"));
    }

    @Test
    void shouldFillAPageWithMatchesFromSeveralScans() throws IOException {
        assertEquals(
                List.of(List.of("7777", "17777"), List.of("24999")),
                pages(
                        "FilterLogEvents",
                        F + ", 'filterPattern': '?7777 ?24999', 'limit': 2",
                        "message"));
    }

    @Test
    void shouldReturnATokenWhenASearchTakesTooLong() {
        final AtomicLong clockNs = new AtomicLong();
        final EventOperations slow =
                new EventOperations(LogsRoutesTest::scan, () -> clockNs.addAndGet(1_000_000));
        final ObjectNode request =
                Json.object().put("logGroupName", "/aws/lambda/f").put("filterPattern", "%^[0-9]%");
        final List<String> found = new ArrayList<>();
        int pages = 0;
        do {
            final ObjectNode page = slow.filter(new Caller("t", "r", ""), new Input(request));
            page.findValuesAsText("message").forEach(text -> found.add(text.strip()));
            request.set("nextToken", page.get("nextToken"));
            pages++;
        } while (request.hasNonNull("nextToken"));

        assertEquals(numbers(0, LINES), found);
        assertEquals(5, pages);
    }

    @Test
    void shouldPreferTheTokenToAStartTimeThatHasMoved() throws IOException {
        final JsonNode token = call("FilterLogEvents", F + ", 'limit': 3").get("nextToken");

        assertEquals(
                List.of("3\n"),
                call("FilterLogEvents", F + ", 'limit': 1, 'startTime': 1, 'nextToken': " + token)
                        .findValuesAsText("message"));
    }

    @Test
    void shouldWalkAStreamBothWaysAndRepeatTheTokenAtItsEnds() throws IOException {
        final String range = STREAM + ", 'endTime': 1, 'limit': 6";
        final List<List<String>> seen = new ArrayList<>();
        JsonNode page = call("GetLogEvents", range);
        for (final String way : List.of("Backward", "Backward", "Forward", "Forward", "Forward")) {
            seen.add(page.findValuesAsText("message").stream().map(String::strip).toList());
            final JsonNode token = page.get("next" + way + "Token");
            page = call("GetLogEvents", range + ", 'nextToken': " + token);
            assertEquals(
                    page.get("events").isEmpty(), token.equals(page.get("next" + way + "Token")));
        }

        assertEquals(
                List.of(numbers(4, 10), numbers(0, 4), List.of(), numbers(0, 6), numbers(6, 10)),
                seen);
        assertEquals(
                List.of("0\n"),
                call("GetLogEvents", STREAM + ", 'startFromHead': true, 'limit': 1")
                        .findValuesAsText("message"));
    }

    @Test
    void shouldListGroupsAndStreams() throws IOException {
        assertEquals(
                "[[/aws/lambda/f, /aws/lambda/fa, /aws/lambda/g], [/aws/lambda/of-default]]",
                pages(
                                "DescribeLogGroups",
                                "'limit': 3, 'logGroupNamePrefix': '/aws'",
                                "logGroupName")
                        .toString());
        final String arn =
                call("DescribeLogGroups", "'logGroupNamePattern': 'fa'").findValue("arn").asText();
        assertEquals("arn:aws:logs:eu-west-1:000000000000:log-group:/aws/lambda/fa:*", arn);
        assertEquals(
                "[[[$LATEST]w], [[2]w]]",
                pages(
                                "DescribeLogStreams",
                                "'logGroupIdentifier': '"
                                        + arn
                                        + "', 'limit': 1, 'orderBy': 'LastEventTime', 'descending': true",
                                "logStreamName")
                        .toString());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "FilterLogEvents|'limit': 1|InvalidParameterException|logGroupName",
                "FilterLogEvents|" + F + ", 'limit': 10001|InvalidParameterException|10000",
                "FilterLogEvents|" + F + ", 'startTime': 'now'|InvalidParameterException|startTime",
                "FilterLogEvents|" + F + ", 'nextToken': 'f/1'|InvalidParameterException|nextToken",
                "FilterLogEvents|"
                        + F
                        + ", 'filterPattern': '{'|InvalidParameterException|filter pattern",
                "FilterLogEvents|'|SerializationException|json",
                "GetLogEvents|" + F + ", 'logStreamName': 'x'|ResourceNotFoundException|log stream",
                "FilterLogEvents|'logGroupName': '/ecs/f'|EndpointNotConfigured|AWS_ENDPOINT_URL_CLOUDWATCH_LOGS",
                "DescribeLogGroups|'logGroupNamePrefix': 'app'|EndpointNotConfigured|AWS_ENDPOINT_URL_CLOUDWATCH_LOGS",
                "PutLogEvents|"
                        + F
                        + "|EndpointNotConfigured|DescribeLogStreams. Set AWS_ENDPOINT_URL_CLOUDWATCH_LOGS"
            })
    void shouldRefuseInTheProtocolOfLogs(
            final String operation, final String fields, final String type, final String text)
            throws IOException {
        assertRefused("400 " + type, text, ask(open, operation, fields));
    }

    @Test
    void shouldNameTheVariableToAClientWithAKeyOfAws() throws IOException {
        assertRefused(
                "403 UnrecognizedClientException",
                "AWS_ENDPOINT_URL_CLOUDWATCH_LOGS",
                ask(withKeys, "FilterLogEvents", F));
    }

    private static void assertRefused(
            final String summary, final String text, final Peer.Answer answer) throws IOException {
        final JsonNode body = Json.MAPPER.readTree(answer.body());
        assertEquals(summary, answer.status() + " " + body.path("__type").asText());
        assertEquals(LogsRoutes.CONTENT_TYPE, answer.headers().get("Content-Type"));
        assertTrue(body.path("message").asText().contains(text), answer.body());
    }

    @Test
    void shouldShowTheGapOfAWorkerThatIsGoneWhateverThePattern() throws IOException {
        final Routes routes = new Routes();
        new LogsRoutes(
                        scan -> {
                            final ScanMerger merger = new ScanMerger(scan.lines(), 100);
                            merger.addGone("w7", 0, 50);
                            return merger.build(Map.of());
                        },
                        tenant -> List.of("f"))
                .addTo(routes);
        try (Served served = new Served(routes)) {
            final String body =
                    ask(served, "FilterLogEvents", F + ", 'filterPattern': 'ERROR'").body();
            assertTrue(body.contains("the worker w7 has died or left"), body);
        }
    }
}
