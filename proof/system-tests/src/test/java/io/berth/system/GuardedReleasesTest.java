package io.berth.system;

import static io.berth.system.TestCluster.parse;
import static io.berth.system.TestCluster.read;
import static io.berth.testing.Texts.assertHasRow;
import static io.berth.testing.Texts.assertLacks;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.concurrent.Await;
import io.berth.testing.Output;
import io.berth.testing.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** The start check and the rollouts of {@code berth deploy}. */
@Tag("long")
@Tag("concurrent")
@Timeout(300)
@ExtendWith(SharedCluster.class)
class GuardedReleasesTest extends Applications {
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final Duration SELDOM = Duration.ofMillis(200);

    private static final String CANARY =
            "AutoPublishAlias: live, DeploymentPreference: {Type: Canary50Percent5Minutes}";
    private static final String BROKEN = "console.log('loading'); require('left-pad');";

    private final Set<String> responses = ConcurrentHashMap.newKeySet();

    private Process child;

    @BeforeAll
    static void start(final TestCluster cluster) {
        Program.require("node");
        berth = cluster.berth();
        port = cluster.port(0);
    }

    @AfterEach
    void killChild() throws InterruptedException {
        if (child != null) {
            child.destroyForcibly().waitFor();
        }
    }

    private static void assertNoTrial() {
        assertLacks(berth.ok("functions list"), ":0 ");
    }

    private Callers load(final List<Supplier<String>> requests) {
        return new Callers(
                10,
                requests.stream().<Runnable>map(one -> () -> responses.add(one.get())).toList());
    }

    /** Writes an application whose functions run {@code init}, and respond with {@code body}. */
    private Path write(final String init, final String body, final String... resources)
            throws IOException {
        final String handler = "exports.handler = async () => ({statusCode: 200, body: %s});";
        return writeTemplate(init + "\n" + handler.formatted(body), 60, resources);
    }

    /** Deploys in another process, and returns when the condition holds. */
    private void deployUntil(final String name, final Supplier<Boolean> condition)
            throws IOException {
        Files.deleteIfExists(log());
        child = berth.inChild(dir, "deploy --name=" + name, dir).start(log());
        assertTrue(Await.until(LIMIT, SELDOM, condition::get));
    }

    private Path log() {
        return dir.resolve("deploy.log");
    }

    private String childsOutput() throws Exception {
        assertTrue(child.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS));
        return read(log());
    }

    @Test
    void shouldFailNoRequestWhileCodeThatCannotLoadIsDeployed() throws Exception {
        final String[] functions = {
            function("latest", ROUTE + "ReservedConcurrentExecutions: 4"),
            function("aliased", "AutoPublishAlias: live, FunctionUrlConfig: {AuthType: NONE}")
        };
        berth.ok("deploy --name loaded", write("", "'good'", functions));
        final Set<String> good = Set.of("200 good", "200 {\"statusCode\":200,\"body\":\"good\"}");
        final Output said;
        try (Callers load =
                load(
                        List.of(
                                () -> get("loaded"),
                                () -> get("aliased--live"),
                                () ->
                                        send(
                                                "127.0.0.1",
                                                "POST /2015-03-31/functions/latest/invocations")))) {
            assertTrue(Await.until(LIMIT, () -> responses.containsAll(good)), responses::toString);
            said =
                    berth.expect(
                            1,
                            "deploy --name loaded --json -",
                            write(
                                    BROKEN,
                                    "'bad'",
                                    functions[0],
                                    functions[1],
                                    function("added", "")));
        }

        assertEquals(good, responses);
        assertHasRow(
                said.err(),
                "Cannot find module 'left-pad'",
                "nothing was changed, and release 1 keeps serving");
        final JsonNode start = parse(said.out()).at("/starts/0");
        assertEquals("failed", start.path("outcome").asText());
        assertHasRow(start.path("log").toString(), "\"INFO loading\"");
        assertHasRow(said.err(), "\n INFO loading\n");
        assertHasRow(berth.ok("apps list"), "loaded deployed 1");
        assertHasRow(berth.expect(1, "functions describe added").err(), "no function");
        assertNoTrial();
    }

    @Test
    void shouldStartWithTheRealNameSecretsAndLayersAndCallNoHandler() throws IOException {
        writeLayer();
        berth.ok(
                "secrets set password --from-file",
                Files.writeString(dir.resolve("secret"), "hush"));
        write(
                "require('assert').equal([process.env.AWS_LAMBDA_FUNCTION_NAME, process.env.KEY, require('word')].join(), 'real,hush,layered');",
                "process.exit(1)",
                "  Lib:\n    Type: AWS::Serverless::LayerVersion\n    Properties: {ContentUri: lib}\n",
                function(
                        "real",
                        "Layers: [!Ref Lib], Environment: {Variables: {KEY: '{{resolve:secretsmanager:password}}'}}"));

        final JsonNode report = parse(berth.ok("deploy --name real --json -", dir));

        assertEquals("started", report.at("/starts/0/outcome").asText(), report::toString);
        assertNoTrial();
        assertEquals(0, parse(berth.ok("deploy --name real --json -", dir)).path("starts").size());
    }

    @Test
    void shouldRefuseAFirstDeploymentThatCannotStartUnlessTheCheckIsSkipped() throws IOException {
        write(BROKEN, "''", function("f".repeat(64), ""));
        assertHasRow(berth.expect(1, "deploy --name first", dir).err(), "give --no-start-check");
        assertHasRow(berth.expect(1, "apps describe first").err(), "no application first");
        assertHasRow(berth.ok("deploy --name first --no-start-check", dir), "is at release 1");
    }

    @Test
    void shouldChangeNothingIfTheClusterCannotStartAFunctionThatTakesCalls() throws IOException {
        berth.ok("deploy --name idle", write("", "''", function("away", "")));
        berth.ok("functions set away --label gpu");
        assertHasRow(
                berth.expect(1, "deploy --name idle", write(BROKEN, "''", function("away", "")))
                        .err(),
                "the start of away cannot be checked, because no worker has its runtime, labels and memory",
                "release 1 keeps serving");
        write(BROKEN, "''", function("away", "ReservedConcurrentExecutions: 0"));
        assertHasRow(
                berth.expect(0, "deploy --name idle", dir).err(),
                "the start of away was not checked: the reserved concurrency is 0");

        berth.ok("tenants set small --memory-quota 128");
        berth.ok("deploy --name tight --tenant small", write("", "'old'", function("one", "")));
        berth.ok("invoke small/one {}");
        write("", "'new'", function("one", ""));
        assertHasRow(
                berth.expect(1, "deploy --name tight --tenant small", dir).err(),
                "the tenant's memory quota has no room");
        assertHasRow(berth.ok("invoke small/one {}"), "old");
        berth.ok("deploy --name tight --tenant small --no-start-check", dir);
        assertHasRow(berth.ok("invoke small/one {}"), "new");
    }

    @Test
    void shouldWaitForAStartThatOutlastsTheBalancersTimeout() throws IOException {
        write(
                "Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 10500); throw new Error('no database');",
                "''",
                function("late", ""));
        assertHasRow(berth.expect(1, "deploy --name late", dir).err(), "no database");
    }

    @Test
    void shouldRemoveTheTrialOfAKilledOrInterruptedCommand() throws Exception {
        berth.ok("deploy --name cut", write("", "'good'", function("hanging", ROUTE)));
        write(
                "Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);",
                "''",
                function("hanging", ROUTE));
        final Supplier<Boolean> hasTrial =
                () ->
                        read(log()).contains("checking")
                                && berth.run("functions describe hanging:0").code() == 0;

        deployUntil("cut", hasTrial);
        assertFalse(
                send("127.0.0.1", "GET /2015-03-31/functions?FunctionVersion=ALL")
                        .contains("hanging:0"));
        child.destroy();
        assertHasRow(childsOutput(), "nothing was changed, and release 1 keeps serving");
        assertNoTrial();

        deployUntil("cut", hasTrial);
        child.destroyForcibly().waitFor();
        assertEquals("200 good", get("cut"));
        assertHasRow(berth.ok("apps rollback cut"), "back at release 1");
        assertNoTrial();
    }

    @Test
    void shouldRollOutByTimeWithoutTrafficAndRestoreTheReleaseIfAFifthOfRequestsFail()
            throws Exception {
        final String[] functions = {
            function("canary", ROUTE + CANARY), function("quiet", CANARY), function("plain", "")
        };
        berth.ok("deploy --name shift", write("", "'v1'", functions));
        write("", "'v2'", functions);
        final Output promoted = berth.expect(0, "deploy --name shift --step-time 2s --json -", dir);
        assertHasRow(
                promoted.err(),
                "canary:live: 50% of the calls for 2s, then all",
                "the step ends by time, without proof that version 2 works");
        assertEquals(
                List.of("PROMOTED", "PROMOTED"),
                parse(promoted.out()).path("rollouts").findValuesAsText("outcome"));
        assertEquals("200 v2", get("shift"));

        final Output said;
        try (Callers load = load(List.of(() -> get("shift")))) {
            said =
                    berth.expect(
                            1,
                            "deploy --name shift",
                            write(
                                    "let calls = 0;",
                                    "'bad', statusCode: ++calls % 5 ? 200 : 500",
                                    functions));
        }

        assertHasRow(
                said.err(),
                "version 3 of canary:live was not promoted: it answers more",
                "release 2 was restored");
        for (final String name : List.of("canary:live", "quiet:live", "plain")) {
            assertHasRow(berth.ok("invoke " + name + " {}"), "v2");
        }
        assertLacks(berth.ok("apps describe shift"), "The cluster differs");

        berth.ok("deploy --name shift --no-rollout", write("", "'v3'", functions));
        assertEquals("200 v3", get("shift"));
        berth.ok("apps rollback shift");
        assertEquals("200 v2", get("shift"));
    }

    @Test
    void shouldEndARolloutOnASignalAndOnARollbackFromElsewhere() throws Exception {
        berth.ok("deploy --name halt", write("", "'old'", function("halted", ROUTE + CANARY)));
        write("", "'new'", function("halted", ROUTE + CANARY));
        final Supplier<Boolean> isShifted = () -> get("halt").equals("200 new");

        deployUntil("halt", isShifted);
        child.destroy();
        assertHasRow(childsOutput(), "release 1 was restored");
        assertHasRow(berth.ok("apps list"), "halt deployed 1");

        deployUntil("halt", isShifted);
        assertHasRow(
                berth.expect(1, "apps delete halt").err(),
                "a rollout of application halt is in progress");
        assertHasRow(berth.ok("apps rollback halt"), "back at release 1");
        assertHasRow(childsOutput(), "another command has changed application halt");
        assertEquals(1, child.exitValue());
        assertLacks(berth.ok("apps describe halt"), "The cluster differs");
        assertHasRow(berth.ok("apps list"), "halt deployed 1");
    }

    @Test
    void shouldRememberTheRegionAndForecastTheTenantsLimit() throws IOException {
        write("", "process.env.AWS_REGION", function("placed", ROUTE));
        berth.ok("deploy --name placed --region eu-west-1", dir);
        assertHasRow(berth.ok("deploy --name placed", dir), "Nothing changed");
        assertEquals("200 eu-west-1", get("placed"));
        assertHasRow(
                berth.ok("deploy --name placed --dry-run --reset-parameters", dir),
                "region from eu-west-1 to us-east-1");

        write("", "''", function("placed", ROUTE + "ReservedConcurrentExecutions: 1000000"));
        final String plan = berth.ok("deploy --name placed --dry-run", dir);
        assertHasRow(
                plan,
                "the functions reserve 1000000 more concurrency",
                "cannot be deployed as it is");
    }
}
