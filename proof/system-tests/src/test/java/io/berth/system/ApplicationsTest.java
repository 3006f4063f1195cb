package io.berth.system;

import static io.berth.system.TestCluster.awaitOutput;
import static io.berth.system.TestCluster.parse;
import static io.berth.testing.Berth.BERTH;
import static io.berth.testing.Texts.assertHasRow;
import static io.berth.testing.Texts.assertLacks;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.code.FileTrees;
import io.berth.concurrent.Await;
import io.berth.testing.Http;
import io.berth.testing.Output;
import io.berth.testing.Program;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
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
class ApplicationsTest extends Applications {
    private static final Path EXAMPLE = Path.of("../../examples/shop");
    private static final Duration LIMIT = Duration.ofSeconds(90);

    @TempDir private static Path cluster;

    @BeforeAll
    static void deployTheExample() {
        berth = BERTH.with("--dir", cluster);
        Program.require("node");
        final String printed = berth.ok("deploy", EXAMPLE);
        port = URI.create(printed.replaceFirst("(?s).*site shop: (\\S+).*", "$1")).getPort();
    }

    @AfterAll
    static void stop() {
        berth.run("cluster stop");
    }

    private static void assertRefused(final Output said, final String part) {
        assertNotEquals(0, said.code(), said::toString);
        assertHasRow(said.err(), part);
    }

    private static JsonNode api(final String path) {
        return parse(send("127.0.0.1", "GET " + path).substring("200 ".length()));
    }

    private static String routed(final String name, final String more) {
        return function(name, ROUTE + more);
    }

    /** Writes an application whose functions return the value of an expression. */
    private Path write(final String expression, final String... resources) throws IOException {
        return writeTemplate(
                "exports.handler = async (event, context) => ({statusCode: 200, body: "
                        + expression
                        + "});",
                120,
                resources);
    }

    @Test
    void shouldServeTheExampleAndChangeNothingOnASecondRun() {
        final String host = "shop.default.localhost";
        assertEquals("200 [\"tea\",\"coffee\"]", send(host, "GET /products"));
        assertEquals(
                "200 {\"product\":\"tea\",\"price\":\"4 EUR\"}", send(host, "GET /products/tea"));
        assertHasRow(send(host, "POST /products/coffee/orders"), "202 {\"order\":");
        awaitOutput(berth, "logs shop-receipt", "receipt for coffee: 6 EUR");
        assertHasRow(berth.ok("schedules list"), "shop-Report cron(0 3 * * ? *)");

        final String audit = berth.ok("audit");
        assertHasRow(
                berth.ok("deploy", EXAMPLE),
                "Nothing changed: application shop stays at release 1.");
        final String plan = berth.ok("deploy --dry-run --parameter Currency=hush", EXAMPLE);
        assertHasRow(plan, "change function shop-Products: variable CURRENCY changed");
        assertLacks(plan, "hush");
        assertEquals(audit, berth.ok("audit"));

        assertRefused(berth.run("deploy --parameter Curency=USD", EXAMPLE), "parameter Curency");
        assertHasRow(
                berth.ok("deploy --parameter Currency=USD --parameter Typo=1 --force", EXAMPLE),
                "parameter Typo");
        assertHasRow(berth.ok("deploy --dry-run", EXAMPLE), "The plan is complete.");
        berth.ok("functions set shop-Products --memory 512 --keep-alive 7m");
        assertHasRow(
                berth.ok("deploy", EXAMPLE),
                "change function shop-Products: memory from 512 MB to 128 MB\n");
        assertHasRow(send(host, "GET /products/tea"), "4 USD");
        assertHasRow(berth.ok("functions describe shop-Products"), " 7m");
        assertHasRow(berth.ok("apps list"), "shop deployed 3");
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
        berth.ok("deploy --name region", write(code, abroad));
        write(
                code,
                abroad,
                function(
                        "ruled",
                        "Events: {Tick: {Type: Schedule, Properties: {Name: cleanup, Schedule: rate(1 day)}}}"));

        assertHasRow(
                berth.ok("deploy --name region --region eu-west-1", dir),
                "change function abroad: region from us-east-1 to eu-west-1\n");
        assertHasRow(berth.ok("deploy --name region --region eu-west-1", dir), "Nothing changed");
        assertEquals("200 eu-west-1 eu-west-1 " + arn + ":live", get("region"));
        assertEquals(get("region"), get("abroad--live"));
        for (final String path :
                List.of(
                        "/2015-03-31/functions",
                        "/2015-03-31/functions/abroad/aliases/live",
                        "/2021-10-31/functions/abroad/urls",
                        "/2019-09-25/functions/abroad/event-invoke-config/list")) {
            assertHasRow(api(path).toString(), arn);
        }
        assertHasRow(
                Http.sendToHost(
                        port,
                        "127.0.0.1",
                        "POST /2015-03-31/functions/abroad/policy",
                        "{\"StatementId\":\"s\",\"Action\":\"lambda:*\",\"Principal\":\"*\"}"),
                arn);
        assertHasRow(api("/schedules/cleanup").at("/Target/Arn").asText(), ":eu-west-1:");
        awaitOutput(
                berth,
                "logs ruled",
                "eu-west-1 arn:aws:events:eu-west-1:000000000000:rule/cleanup true 36");
        berth.ok("functions set abroad --env A=1");
        assertHasRow(berth.ok("invoke abroad {}"), "eu-west-1 eu-west-1 " + arn);
    }

    @Test
    void shouldGiveVariablesTheSecretHostOfAUrlAndKeepIt() throws IOException {
        write(
                "process.env.HOOK ?? 'hooked'",
                function("hook", "FunctionUrlConfig: {AuthType: NONE}"),
                routed("teller", "Environment: {Variables: {HOOK: !GetAtt hookUrl.FunctionUrl}}"));
        final String report = berth.ok("deploy --name secret", dir);

        final String url = get("secret").replace("200 ", "");
        assertTrue(url.matches("http://hook-\\w{24}\\.default\\.localhost:\\d+/"), url);
        assertHasRow(report, url);
        assertEquals("200 hooked", send(URI.create(url).getHost(), "GET /"));
        assertHasRow(berth.ok("deploy --name secret", dir), "Nothing changed");
    }

    @Test
    void shouldRemoveRollBackWithoutFilesAndDelete() throws IOException {
        writeLayer();
        final String layer =
                "  Lib:\n    Type: AWS::Serverless::LayerVersion\n    Properties: {LayerName: lib, ContentUri: lib}\n";
        final String properties =
                "Layers: [!Ref Lib], Description: first, Tags: {team: a}, AutoPublishAlias: live, FunctionUrlConfig: {AuthType: NONE, Cors: {AllowOrigins: ['*']}}";
        final String timer =
                function(
                        "timer",
                        "Events: {Tick: {Type: Schedule, Properties: {Name: tick, Schedule: rate(1 day), Enabled: false}}}");
        berth.ok(
                "deploy --name full",
                write("require('word')", layer, routed("front", properties), timer));
        assertHasRow(berth.ok("deploy --name full", dir), "Nothing changed");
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

        final String plan = berth.ok("deploy --name full", write("'plain'", routed("front", "")));
        for (final String resource :
                List.of(
                        "function timer",
                        "schedule tick",
                        "layer lib:1",
                        "alias front:live",
                        "URL front:live")) {
            assertHasRow(plan, "delete " + resource);
        }
        assertEquals("200 plain", get("full"));
        assertRefused(berth.run("functions describe timer"), "no function");
        assertLacks(berth.ok("layers list"), "lib");

        FileTrees.delete(dir.resolve("src"));
        FileTrees.delete(dir.resolve("lib"));
        assertHasRow(berth.ok("apps rollback full"), "back at release 1");
        assertEquals("200 layered", get("full"));
        assertHasRow(berth.ok("schedules show tick"), "timer");

        berth.ok("apps delete full");
        assertHasRow(get("full"), "404 ");
        assertRefused(berth.run("functions describe front"), "no function");
        assertRefused(berth.run("schedules show tick"), "no schedule");
        assertRefused(berth.run("apps describe full"), "no application full");
    }

    @Test
    void shouldRestoreThePreviousReleaseAndTakeOverNothing() throws IOException {
        berth.ok(
                "deploy --name frail",
                write("'good'", routed("first", ""), function("second", "")));
        write(
                "'bad'",
                routed("first", ""),
                function("second", "ReservedConcurrentExecutions: 1000000"),
                function("third", ""));
        assertRefused(
                berth.run("deploy --name frail", dir),
                "with 'berth tenants set'; release 1 was restored");
        assertEquals("200 good", get("frail"));
        assertRefused(berth.run("functions describe third"), "no function");
        assertHasRow(berth.ok("apps list"), "frail deployed 1");

        berth.ok("functions create foreign");
        assertRefused(
                berth.run(
                        "deploy --name frail",
                        write("'bad'", routed("first", ""), function("foreign", ""))),
                "'berth functions delete foreign'");
        assertRefused(
                berth.run("deploy --name rival", write("'bad'", function("first", ""))),
                "it is part of application frail");
        assertEquals("200 good", get("frail"));

        berth.ok("functions delete second");
        berth.ok("functions create second");
        berth.ok("apps delete frail");
        assertHasRow(berth.ok("functions describe second"), "SYNTHETIC");
    }

    @Test
    void shouldNotLetATypingErrorDamageARunningApplication() throws IOException {
        final String[] resources = {routed("kept", ""), function("other", "")};
        berth.ok("deploy --name typo", write("'fine'", resources));

        write("'broken'", resources[0].replace("Events", "Evnts"), resources[1]);
        assertRefused(
                berth.run("deploy --name typo", dir),
                "template.yaml:7: kept.Evnts is newly left out");
        write("'broken'", routed("kept", "Handler: indx.handler"), resources[1]);
        assertRefused(berth.run("deploy --name typo", dir), "no file for the handler indx.handler");
        Files.writeString(
                dir.resolve("samconfig.toml"),
                "[default.deploy.parameters]\nstack_name = 'typo'\n");
        write("'renamed'", routed("renamed", ""));
        assertRefused(
                berth.run("deploy", dir),
                "would be removed, and application typo may come from another template");
        assertEquals("200 fine", get("typo"));

        berth.ok("deploy --force", dir);
        assertEquals("200 renamed", get("typo"));
    }

    @Test
    void shouldFailNoRequestWhileCodeChangesAndARouteMoves() throws Exception {
        berth.ok("deploy --name busy", write("'v0'", routed("old", "AutoPublishAlias: live")));
        final Set<String> responses = ConcurrentHashMap.newKeySet();
        final Runnable call = () -> responses.add(get("busy"));
        final Set<String> expected = new HashSet<>();
        try (Callers load = new Callers(5, List.of(call, call, call))) {
            for (int i = 0; i <= 6; i++) {
                if (i == 5) {
                    assertRefused(berth.run("functions describe old:1"), "no function");
                }
                berth.ok(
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
        }
        assertEquals(expected, responses);
        assertRefused(berth.run("functions describe old"), "no function");
    }

    @Test
    void shouldKeepOthersOutAndCleanUpAfterAKilledDeployment() throws Exception {
        berth.ok(
                "deploy --name torn",
                write(
                        "event.rawPath == '/' ? 'whole' : await new Promise(end => setTimeout(end, 100000))",
                        routed("slow", "")));
        // The next deployment waits for this call before it deletes the function.
        CompletableFuture.runAsync(
                () -> send("127.0.0.1", "POST /2015-03-31/functions/slow/invocations"),
                task -> new Thread(task).start());
        awaitOutput(berth, "invocations list", "slow");
        write("'half'", routed("fresh", ""));
        final Process killed =
                berth.inChild(dir, "deploy --name=torn", dir).start(dir.resolve("deploy.log"));
        try {
            assertTrue(Await.until(LIMIT, () -> get("torn").equals("200 half")));
            assertRefused(
                    berth.run("deploy --name torn", dir),
                    "a deployment of application torn is in progress");
        } finally {
            killed.destroyForcibly().waitFor();
        }
        assertHasRow(berth.ok("apps list"), "torn deployment interrupted 1");
        assertHasRow(berth.ok("apps rollback torn"), "delete function fresh");
        assertEquals("200 whole", get("torn"));
        assertHasRow(berth.ok("apps list"), "torn deployed 1");
    }

    @Test
    void shouldKeepWatchingAfterAnError() throws Exception {
        final Path template = Files.writeString(dir.resolve("template.yaml"), "Resources: [");
        final ByteArrayOutputStream said = new ByteArrayOutputStream();
        final Thread watch =
                new Thread(() -> berth.runPrinting(said, "deploy --name=live --watch", template));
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
