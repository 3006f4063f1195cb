package io.berth.system;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.berth.code.FileTrees;
import io.berth.concurrent.Await;
import io.berth.ops.BerthCommand;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * {@code berth deploy} and {@code berth apps}, on the one cluster that the first deployment starts.
 */
@Tag("long")
@Tag("concurrent")
@Timeout(300)
class ApplicationsTest {
    private static final Path EXAMPLE = Path.of("../../examples/shop");
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String HEAD =
            """
            Transform: AWS::Serverless-2016-10-31
            Globals:
              Function: {Runtime: nodejs22.x, Handler: index.handler, CodeUri: src, Timeout: 120}
            Resources:
            """;

    @TempDir private static Path cluster;
    private static int port;

    @TempDir private Path dir;

    @BeforeAll
    static void deployTheExample() {
        Installed.program("node");
        final String printed = berth("deploy", EXAMPLE);
        port = URI.create(printed.replaceFirst("(?s).*site shop: (\\S+).*", "$1")).getPort();
    }

    @AfterAll
    static void stop() {
        tryTo("cluster stop");
    }

    private static Said tryTo(final String words, final Object... more) {
        return Said.run(
                words, Stream.concat(Stream.of(more), Stream.of("--dir", cluster)).toArray());
    }

    private static String berth(final String words, final Object... more) {
        final Said said = tryTo(words, more);
        assertEquals(0, said.code(), said::toString);
        return said.out();
    }

    private static void assertHas(final String text, final String part) {
        assertTrue(text.replaceAll(" +", " ").contains(part), text);
    }

    private static void assertRefused(final Said said, final String part) {
        assertNotEquals(0, said.code(), said::toString);
        assertHas(said.err(), part);
    }

    /** Returns the status and the body. Java's HTTP client cannot set the header Host. */
    private static String send(final String host, final String request) {
        return send(host, request, "");
    }

    private static String send(final String host, final String request, final String body) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout((int) LIMIT.toMillis());
            socket.getOutputStream()
                    .write(
                            "%s HTTP/1.1\r\nHost: %s:%s\r\nContent-Length: %s\r\nConnection: close\r\n\r\n%s"
                                    .formatted(request, host, port, body.length(), body)
                                    .getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8)
                    .replaceFirst("(?s)HTTP/1.1 (\\d+).*?\r\n\r\n", "$1 ");
        } catch (final IOException ex) {
            return ex.toString();
        }
    }

    private static String get(final String site) {
        return send(site + ".default.localhost", "GET /");
    }

    private static JsonNode api(final String path) throws IOException {
        return JSON.readTree(send("127.0.0.1", "GET " + path).substring("200 ".length()));
    }

    /** Returns a function with more properties. */
    private static String function(final String name, final String properties) {
        return "  %s:\n    Type: AWS::Serverless::Function\n    Properties: {FunctionName: %1$s, %s}\n"
                .formatted(name, properties);
    }

    private static String routed(final String name, final String more) {
        return function(
                name,
                "Events: {Root: {Type: HttpApi, Properties: {Method: GET, Path: /}}}, " + more);
    }

    /** Writes an application whose functions return the value of an expression. */
    private Path write(final String expression, final String... resources) throws IOException {
        Files.writeString(
                Files.createDirectories(dir.resolve("src")).resolve("index.js"),
                "exports.handler = async (event, context) => ({statusCode: 200, body: "
                        + expression
                        + "});");
        return Files.writeString(dir.resolve("template.yaml"), HEAD + String.join("", resources));
    }

    @Test
    void shouldServeTheExampleAndChangeNothingOnASecondRun() {
        final String host = "shop.default.localhost";
        assertEquals("200 [\"tea\",\"coffee\"]", send(host, "GET /products"));
        assertEquals(
                "200 {\"product\":\"tea\",\"price\":\"4 EUR\"}", send(host, "GET /products/tea"));
        assertHas(send(host, "POST /products/coffee/orders"), "202 {\"order\":");
        assertTrue(
                Await.until(
                        LIMIT,
                        Duration.ofMillis(200),
                        () -> berth("logs shop-receipt").contains("receipt for coffee: 6 EUR")));
        assertHas(berth("schedules list"), "shop-Report cron(0 3 * * ? *)");

        final String audit = berth("audit");
        assertHas(
                berth("deploy", EXAMPLE), "Nothing changed: application shop stays at release 1.");
        final String plan = berth("deploy --dry-run --parameter Currency=hush", EXAMPLE);
        assertHas(plan, "change function shop-Products: variable CURRENCY changed");
        assertFalse(plan.contains("hush"), plan);
        assertEquals(audit, berth("audit"));

        assertHas(
                berth("deploy --parameter Currency=USD --parameter Typo=1", EXAMPLE),
                "parameter Typo");
        assertHas(berth("deploy --dry-run", EXAMPLE), "The plan is complete.");
        berth("functions set shop-Products --memory 512 --keep-alive 7m");
        assertHas(
                berth("deploy", EXAMPLE),
                "change function shop-Products: memory from 512 MB to 128 MB\n");
        assertHas(send(host, "GET /products/tea"), "4 USD");
        assertHas(berth("functions describe shop-Products"), " 7m");
        assertHas(berth("apps list"), "shop deployed 2");
    }

    @Test
    void shouldHaveOneRegionInVariablesArnsAndTheEventsOfRules() throws IOException {
        final String arn = "arn:aws:lambda:eu-west-1:000000000000:function:abroad";
        final String abroad =
                routed(
                        "abroad",
                        "AutoPublishAlias: live, FunctionUrlConfig: {AuthType: NONE}, EventInvokeConfig: {MaximumRetryAttempts: 0}");
        final String code =
                "event.resources ? console.log(event.region, event.resources[0], Date.parse(event.time) > 0, event.id.length)"
                        + " : [process.env.AWS_REGION, process.env.AWS_DEFAULT_REGION, context.invokedFunctionArn].join(' ')";
        berth("deploy --name region", write(code, abroad));
        write(
                code,
                abroad,
                function(
                        "ruled",
                        "Events: {Tick: {Type: Schedule, Properties: {Name: cleanup, Schedule: rate(1 day)}}}"));

        assertHas(
                berth("deploy --name region --region eu-west-1", dir),
                "change function abroad: region from us-east-1 to eu-west-1\n");
        assertHas(berth("deploy --name region --region eu-west-1", dir), "Nothing changed");
        assertEquals("200 eu-west-1 eu-west-1 " + arn + ":live", get("region"));
        assertEquals(get("region"), get("abroad--live"));
        for (final String path :
                List.of(
                        "/2015-03-31/functions",
                        "/2015-03-31/functions/abroad/aliases/live",
                        "/2021-10-31/functions/abroad/urls",
                        "/2019-09-25/functions/abroad/event-invoke-config/list")) {
            assertHas(api(path).toString(), arn);
        }
        assertHas(
                send(
                        "127.0.0.1",
                        "POST /2015-03-31/functions/abroad/policy",
                        "{\"StatementId\":\"s\",\"Action\":\"lambda:*\",\"Principal\":\"*\"}"),
                arn);
        assertHas(api("/schedules/cleanup").at("/Target/Arn").asText(), ":eu-west-1:");
        assertTrue(
                Await.until(
                        LIMIT,
                        Duration.ofMillis(200),
                        () ->
                                berth("logs ruled")
                                        .contains(
                                                "eu-west-1 arn:aws:events:eu-west-1:000000000000:rule/cleanup true 36")));
        berth("functions set abroad --env A=1");
        assertHas(berth("invoke abroad {}"), "eu-west-1 eu-west-1 " + arn);
    }

    @Test
    void shouldRemoveRollBackWithoutFilesAndDelete() throws IOException {
        Files.writeString(
                Files.createDirectories(dir.resolve("lib/nodejs/node_modules")).resolve("word.js"),
                "module.exports = 'layered';");
        final String layer =
                "  Lib:\n    Type: AWS::Serverless::LayerVersion\n    Properties: {LayerName: lib, ContentUri: lib}\n";
        final String properties =
                "Layers: [!Ref Lib], Description: first, Tags: {team: a}, AutoPublishAlias: live, FunctionUrlConfig: {AuthType: NONE, Cors: {AllowOrigins: ['*']}}";
        final String timer =
                function(
                        "timer",
                        "Events: {Tick: {Type: Schedule, Properties: {Name: tick, Schedule: rate(1 day), Enabled: false}}}");
        berth(
                "deploy --name full",
                write("require('word')", layer, routed("front", properties), timer));
        assertHas(berth("deploy --name full", dir), "Nothing changed");
        assertEquals("200 layered", get("full"));
        assertEquals("200 layered", get("front--live"));
        final JsonNode front = api("/2015-03-31/functions/front");
        assertEquals("first", front.at("/Configuration/Description").asText());
        assertEquals("nodejs22.x", front.at("/Configuration/Runtime").asText());
        assertEquals("a", front.at("/Tags/team").asText());
        assertEquals(
                "*",
                api("/2021-10-31/functions/front/url?Qualifier=live")
                        .at("/Cors/AllowOrigins/0")
                        .asText());

        final String plan = berth("deploy --name full", write("'plain'", routed("front", "")));
        for (final String resource :
                List.of(
                        "function timer",
                        "schedule tick",
                        "layer lib:1",
                        "alias front:live",
                        "URL front:live")) {
            assertHas(plan, "delete " + resource);
        }
        assertEquals("200 plain", get("full"));
        assertRefused(tryTo("functions describe timer"), "no function");
        assertFalse(berth("layers list").contains("lib"));

        FileTrees.delete(dir.resolve("src"));
        FileTrees.delete(dir.resolve("lib"));
        assertHas(berth("apps rollback full"), "back at release 1");
        assertEquals("200 layered", get("full"));
        assertHas(berth("schedules show tick"), "timer");

        berth("apps delete full");
        assertHas(get("full"), "404 ");
        assertRefused(tryTo("functions describe front"), "no function");
        assertRefused(tryTo("schedules show tick"), "no schedule");
        assertRefused(tryTo("apps describe full"), "no application full");
    }

    @Test
    void shouldRestoreThePreviousReleaseAndTakeOverNothing() throws IOException {
        berth("deploy --name frail", write("'good'", routed("first", ""), function("second", "")));
        write(
                "'bad'",
                routed("first", ""),
                function("second", "ReservedConcurrentExecutions: 1000000"),
                function("third", ""));
        assertRefused(
                tryTo("deploy --name frail", dir),
                "with 'berth tenants set'; release 1 was restored");
        assertEquals("200 good", get("frail"));
        assertRefused(tryTo("functions describe third"), "no function");
        assertHas(berth("apps list"), "frail deployed 1");

        berth("functions create foreign");
        assertRefused(
                tryTo(
                        "deploy --name frail",
                        write("'bad'", routed("first", ""), function("foreign", ""))),
                "'berth functions delete foreign'");
        assertRefused(
                tryTo("deploy --name rival", write("'bad'", function("first", ""))),
                "it is part of application frail");
        assertEquals("200 good", get("frail"));

        berth("functions delete second");
        berth("functions create second");
        berth("apps delete frail");
        assertHas(berth("functions describe second"), "SYNTHETIC");
    }

    @Test
    void shouldNotLetATypingErrorDamageARunningApplication() throws IOException {
        final String[] resources = {routed("kept", ""), function("other", "")};
        berth("deploy --name typo", write("'fine'", resources));

        write("'broken'", resources[0].replace("Events", "Evnts"), resources[1]);
        assertRefused(
                tryTo("deploy --name typo", dir), "template.yaml:7: kept.Evnts is newly left out");
        write("'broken'", routed("kept", "Handler: indx.handler"), resources[1]);
        assertRefused(tryTo("deploy --name typo", dir), "no file for the handler indx.handler");
        Files.writeString(
                dir.resolve("samconfig.toml"),
                "[default.deploy.parameters]\nstack_name = 'typo'\n");
        write("'renamed'", routed("renamed", ""));
        assertRefused(tryTo("deploy", dir), "all functions of application typo would be deleted");
        assertEquals("200 fine", get("typo"));

        berth("deploy --force", dir);
        assertEquals("200 renamed", get("typo"));
    }

    @Test
    void shouldFailNoRequestWhileCodeChangesAndARouteMoves() throws Exception {
        berth("deploy --name busy", write("'v0'", routed("old", "AutoPublishAlias: live")));
        final Set<String> responses = ConcurrentHashMap.newKeySet();
        final AtomicBoolean isOver = new AtomicBoolean();
        final Runnable load =
                () -> {
                    while (!isOver.get()) {
                        responses.add(get("busy"));
                        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
                    }
                };
        final List<Thread> callers = Stream.generate(() -> new Thread(load)).limit(3).toList();
        callers.forEach(Thread::start);
        final Set<String> expected = new HashSet<>();
        try {
            for (int i = 0; i <= 6; i++) {
                if (i == 5) {
                    assertRefused(tryTo("functions describe old:1"), "no function");
                }
                berth(
                        "deploy --name busy",
                        write(
                                "'v" + i + "'",
                                i < 5
                                        ? routed("old", "AutoPublishAlias: live")
                                        : routed("moved", "")));
                expected.add("200 v" + i);
                assertTrue(
                        Await.until(LIMIT, () -> responses.containsAll(expected)),
                        responses::toString);
            }
        } finally {
            isOver.set(true);
            for (final Thread caller : callers) {
                caller.join();
            }
        }
        assertEquals(expected, responses);
        assertRefused(tryTo("functions describe old"), "no function");
    }

    @Test
    void shouldKeepOthersOutAndCleanUpAfterAKilledDeployment() throws Exception {
        berth(
                "deploy --name torn",
                write(
                        "event.rawPath == '/' ? 'whole' : await new Promise(end => setTimeout(end, 100000))",
                        routed("slow", "")));
        // The next deployment waits for this call before it deletes the function.
        CompletableFuture.runAsync(
                () -> send("127.0.0.1", "POST /2015-03-31/functions/slow/invocations"),
                task -> new Thread(task).start());
        assertTrue(Await.until(LIMIT, () -> berth("invocations list").contains("slow")));
        write("'half'", routed("fresh", ""));
        final Process killed =
                BerthProcess.of(dir, "deploy", dir.toString(), "--name=torn", "--dir=" + cluster)
                        .redirectErrorStream(true)
                        .redirectOutput(dir.resolve("log").toFile())
                        .start();
        try {
            assertTrue(Await.until(LIMIT, () -> get("torn").equals("200 half")));
            assertRefused(
                    tryTo("deploy --name torn", dir),
                    "a deployment of application torn is in progress");
        } finally {
            killed.destroyForcibly().waitFor();
        }
        assertHas(berth("apps list"), "torn deployment interrupted 1");
        assertHas(berth("apps rollback torn"), "delete function fresh");
        assertEquals("200 whole", get("torn"));
        assertHas(berth("apps list"), "torn deployed 1");
    }

    @Test
    void shouldKeepWatchingAfterAnError() throws Exception {
        final Path template = Files.writeString(dir.resolve("template.yaml"), "Resources: [");
        final ByteArrayOutputStream said = new ByteArrayOutputStream();
        final PrintStream to = new PrintStream(said, true);
        final Thread watch =
                new Thread(
                        () ->
                                BerthCommand.execute(
                                        to,
                                        to,
                                        "deploy",
                                        template.toString(),
                                        "--name=live",
                                        "--watch",
                                        "--dir=" + cluster));
        watch.start();
        try {
            assertTrue(
                    Await.until(LIMIT, () -> said.toString().contains("watching")), said::toString);
            for (final String word : List.of("fixed", "edited")) {
                write("'" + word + "'", routed("watched", ""));
                assertTrue(
                        Await.until(
                                LIMIT,
                                () ->
                                        get("live").equals("200 " + word)
                                                && said.toString().endsWith("to stop\n")),
                        said::toString);
            }
        } finally {
            watch.interrupt();
            watch.join();
        }
    }
}
