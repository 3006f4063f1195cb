package io.berth.system;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.berth.concurrent.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The start check and the rollouts of {@code berth deploy}. */
@Tag("long")
@Tag("concurrent")
@Timeout(300)
class GuardedReleasesTest {
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final Duration SELDOM = Duration.ofMillis(200);
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String ROUTE =
            "Events: {Root: {Type: HttpApi, Properties: {Method: GET, Path: /}}}, ";
    private static final String CANARY =
            "AutoPublishAlias: live, DeploymentPreference: {Type: Canary50Percent5Minutes}";
    private static final String BROKEN = "console.log('loading'); require('left-pad');";

    @TempDir private static Path cluster;
    private static int port;

    @TempDir private Path dir;

    private final Set<String> responses = ConcurrentHashMap.newKeySet();
    private List<Thread> callers = List.of();
    private volatile boolean isOver;
    private Process child;

    @BeforeAll
    static void start() {
        Installed.program("node");
        final String printed = berth("deploy ../../examples/shop").out();
        port = URI.create(printed.replaceFirst("(?s).*site shop: (\\S+).*", "$1")).getPort();
    }

    @AfterAll
    static void stop() {
        tryTo("cluster stop");
    }

    @AfterEach
    void endLoadAndChild() throws InterruptedException {
        isOver = true;
        for (final Thread caller : callers) {
            caller.join();
        }
        if (child != null) {
            child.destroyForcibly().waitFor();
        }
    }

    private static Said tryTo(final String words, final Object... more) {
        return Said.run(
                words, Stream.concat(Stream.of(more), Stream.of("--dir", cluster)).toArray());
    }

    private static Said berth(final String words, final Object... more) {
        final Said said = tryTo(words, more);
        assertEquals(0, said.code(), said::toString);
        return said;
    }

    private static Said failing(final String words, final Object... more) {
        final Said said = tryTo(words, more);
        assertEquals(1, said.code(), said::toString);
        return said;
    }

    private static void assertHas(final String text, final String part) {
        assertTrue(text.replaceAll(" +", " ").contains(part), text);
    }

    private static void assertNoTrial() {
        final String functions = berth("functions list").out();
        assertFalse(functions.contains(":0 "), functions);
    }

    private static String send(final String host, final String request) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout((int) LIMIT.toMillis());
            socket.getOutputStream()
                    .write(
                            "%s HTTP/1.1\r\nHost: %s:%s\r\nContent-Length: 0\r\nConnection: close\r\n\r\n"
                                    .formatted(request, host, port)
                                    .getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8)
                    .replaceFirst("(?s)HTTP/1.1 (\\d+).*?\r\n\r\n", "$1 ");
        } catch (final IOException ex) {
            return ex.toString();
        }
    }

    private static String get(final String label) {
        return send(label + ".default.localhost", "GET /");
    }

    private void load(final List<Supplier<String>> requests) {
        callers = requests.stream().map(request -> new Thread(() -> repeat(request))).toList();
        callers.forEach(Thread::start);
    }

    private void repeat(final Supplier<String> request) {
        while (!isOver) {
            responses.add(request.get());
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
        }
    }

    private static String function(final String name, final String properties) {
        return "  %s:\n    Type: AWS::Serverless::Function\n    Properties: {FunctionName: %1$s, %s}\n"
                .formatted(name, properties);
    }

    /** Writes an application whose functions run {@code init}, and respond with {@code body}. */
    private Path write(final String init, final String body, final String... resources)
            throws IOException {
        Files.writeString(
                Files.createDirectories(dir.resolve("src")).resolve("index.js"),
                init + "\nexports.handler = async () => ({statusCode: 200, body: " + body + "});");
        return Files.writeString(
                dir.resolve("template.yaml"),
                """
                Transform: AWS::Serverless-2016-10-31
                Globals:
                  Function: {Runtime: nodejs22.x, Handler: index.handler, CodeUri: src, Timeout: 60}
                Resources:
                """
                        + String.join("", resources));
    }

    /** Deploys in another process, and returns when the condition holds. */
    private void deployUntil(final String name, final Supplier<Boolean> condition)
            throws IOException {
        child =
                BerthProcess.of(dir, "deploy", dir.toString(), "--name=" + name, "--dir=" + cluster)
                        .redirectErrorStream(true)
                        .redirectOutput(dir.resolve("log").toFile())
                        .start();
        assertTrue(Await.until(LIMIT, SELDOM, condition::get));
    }

    private String childsOutput() throws Exception {
        assertTrue(child.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS));
        return childsOutputSoFar();
    }

    private String childsOutputSoFar() {
        try {
            return Files.readString(dir.resolve("log"));
        } catch (final IOException ex) {
            throw new UncheckedIOException(ex);
        }
    }

    @Test
    void shouldFailNoRequestWhileCodeThatCannotLoadIsDeployed() throws Exception {
        final String[] functions = {
            function("latest", ROUTE + "ReservedConcurrentExecutions: 4"),
            function("aliased", "AutoPublishAlias: live, FunctionUrlConfig: {AuthType: NONE}")
        };
        berth("deploy --name loaded", write("", "'good'", functions));
        load(
                List.of(
                        () -> get("loaded"),
                        () -> get("aliased--live"),
                        () -> send("127.0.0.1", "POST /2015-03-31/functions/latest/invocations")));
        final Set<String> good = Set.of("200 good", "200 {\"statusCode\":200,\"body\":\"good\"}");
        assertTrue(Await.until(LIMIT, () -> responses.containsAll(good)), responses::toString);

        final Said said =
                failing(
                        "deploy --name loaded --json -",
                        write(BROKEN, "'bad'", functions[0], functions[1], function("added", "")));
        endLoadAndChild();

        assertEquals(good, responses);
        assertHas(said.err(), "Cannot find module 'left-pad'");
        assertHas(said.err(), "nothing was changed, and release 1 keeps serving");
        final JsonNode start = JSON.readTree(said.out()).at("/starts/0");
        assertEquals("failed", start.path("outcome").asText());
        assertHas(start.path("log").toString(), "\"INFO loading\"");
        assertHas(said.err(), "\n INFO loading\n");
        assertHas(berth("apps list").out(), "loaded deployed 1");
        assertHas(failing("functions describe added").err(), "no function");
        assertNoTrial();
    }

    @Test
    void shouldStartWithTheRealNameSecretsAndLayersAndCallNoHandler() throws IOException {
        Files.writeString(
                Files.createDirectories(dir.resolve("lib/nodejs/node_modules")).resolve("word.js"),
                "module.exports = 'layered';");
        berth("secrets set password --from-file", Files.writeString(dir.resolve("secret"), "hush"));
        write(
                "require('assert').equal([process.env.AWS_LAMBDA_FUNCTION_NAME, process.env.KEY, require('word')].join(), 'real,hush,layered');",
                "process.exit(1)",
                "  Lib:\n    Type: AWS::Serverless::LayerVersion\n    Properties: {ContentUri: lib}\n",
                function(
                        "real",
                        "Layers: [!Ref Lib], Environment: {Variables: {KEY: '{{resolve:secretsmanager:password}}'}}"));

        final JsonNode report = JSON.readTree(berth("deploy --name real --json -", dir).out());

        assertEquals("started", report.at("/starts/0/outcome").asText(), report::toString);
        assertNoTrial();
        assertEquals(
                0,
                JSON.readTree(berth("deploy --name real --json -", dir).out())
                        .path("starts")
                        .size());
    }

    @Test
    void shouldRefuseAFirstDeploymentThatCannotStartUnlessTheCheckIsSkipped() throws IOException {
        write(BROKEN, "''", function("f".repeat(64), ""));
        assertHas(failing("deploy --name first", dir).err(), "give --no-start-check");
        assertHas(failing("apps describe first").err(), "no application first");
        assertHas(berth("deploy --name first --no-start-check", dir).out(), "is at release 1");
    }

    @Test
    void shouldWarnAndProceedIfTheClusterCannotStartAFunction() throws IOException {
        berth("deploy --name idle", write("", "''", function("away", "")));
        berth("functions set away --label gpu");
        write(
                BROKEN,
                "''",
                function("away", ""),
                function("paused", "ReservedConcurrentExecutions: 0"));
        final String warnings = berth("deploy --name idle", dir).err();
        assertHas(warnings, "the start of away was not checked: no worker is eligible");
        assertHas(warnings, "the start of paused was not checked: the reserved concurrency is 0");

        berth("tenants set small --memory-quota 128");
        berth("deploy --name tight --tenant small", write("", "'old'", function("one", "")));
        berth("invoke small/one {}");
        assertHas(
                berth("deploy --name tight --tenant small", write("", "'new'", function("one", "")))
                        .err(),
                "the tenant's memory quota has no room");
        assertHas(berth("invoke small/one {}").out(), "new");
    }

    @Test
    void shouldWaitForAStartThatOutlastsTheBalancersTimeout() throws IOException {
        write(
                "Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 10500); throw new Error('no database');",
                "''",
                function("late", ""));
        assertHas(failing("deploy --name late", dir).err(), "no database");
    }

    @Test
    void shouldRemoveTheTrialOfAKilledOrInterruptedCommand() throws Exception {
        berth("deploy --name cut", write("", "'good'", function("hanging", ROUTE)));
        write(
                "Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);",
                "''",
                function("hanging", ROUTE));
        final Supplier<Boolean> hasTrial =
                () ->
                        childsOutputSoFar().contains("checking")
                                && tryTo("functions describe hanging:0").code() == 0;

        deployUntil("cut", hasTrial);
        assertFalse(
                send("127.0.0.1", "GET /2015-03-31/functions?FunctionVersion=ALL")
                        .contains("hanging:0"));
        child.destroy();
        assertHas(childsOutput(), "nothing was changed, and release 1 keeps serving");
        assertNoTrial();

        deployUntil("cut", hasTrial);
        child.destroyForcibly().waitFor();
        assertEquals("200 good", get("cut"));
        assertHas(berth("apps rollback cut").out(), "back at release 1");
        assertNoTrial();
    }

    @Test
    void shouldRollOutByTimeWithoutTrafficAndRestoreTheReleaseIfAFifthOfRequestsFail()
            throws Exception {
        final String[] functions = {
            function("canary", ROUTE + CANARY), function("quiet", CANARY), function("plain", "")
        };
        berth("deploy --name shift", write("", "'v1'", functions));
        write("", "'v2'", functions);
        final Said promoted = berth("deploy --name shift --step-time 2s --json -", dir);
        assertHas(promoted.err(), "canary:live: 50% of the calls for 2s, then all");
        assertHas(promoted.err(), "the step ends by time, without proof that version 2 works");
        assertEquals(
                List.of("PROMOTED", "PROMOTED"),
                JSON.readTree(promoted.out()).path("rollouts").findValuesAsText("outcome"));
        assertEquals("200 v2", get("shift"));

        load(List.of(() -> get("shift")));
        final Said said =
                failing(
                        "deploy --name shift",
                        write(
                                "let calls = 0;",
                                "'bad', statusCode: ++calls % 5 ? 200 : 500",
                                functions));
        endLoadAndChild();

        assertHas(said.err(), "version 3 of canary:live was not promoted: it answers more");
        assertHas(said.err(), "release 2 was restored");
        for (final String name : List.of("canary:live", "quiet:live", "plain")) {
            assertHas(berth("invoke " + name + " {}").out(), "v2");
        }
        assertFalse(berth("apps describe shift").out().contains("The cluster differs"));

        berth("deploy --name shift --no-rollout", write("", "'v3'", functions));
        assertEquals("200 v3", get("shift"));
        berth("apps rollback shift");
        assertEquals("200 v2", get("shift"));
    }

    @Test
    void shouldEndARolloutOnASignalAndOnARollbackFromElsewhere() throws Exception {
        berth("deploy --name halt", write("", "'old'", function("halted", ROUTE + CANARY)));
        write("", "'new'", function("halted", ROUTE + CANARY));
        final Supplier<Boolean> isShifted = () -> get("halt").equals("200 new");

        deployUntil("halt", isShifted);
        child.destroy();
        assertHas(childsOutput(), "release 1 was restored");
        assertHas(berth("apps list").out(), "halt deployed 1");

        deployUntil("halt", isShifted);
        assertHas(
                failing("apps delete halt").err(), "a rollout of application halt is in progress");
        assertHas(berth("apps rollback halt").out(), "back at release 1");
        assertHas(childsOutput(), "another command has changed application halt");
        assertEquals(1, child.exitValue());
        assertFalse(berth("apps describe halt").out().contains("The cluster differs"));
        assertHas(berth("apps list").out(), "halt deployed 1");
    }

    @Test
    void shouldRememberTheRegionAndForecastTheTenantsLimit() throws IOException {
        write("", "process.env.AWS_REGION", function("placed", ROUTE));
        berth("deploy --name placed --region eu-west-1", dir);
        assertHas(berth("deploy --name placed", dir).out(), "Nothing changed");
        assertEquals("200 eu-west-1", get("placed"));
        assertHas(
                berth("deploy --name placed --dry-run --reset-parameters", dir).out(),
                "region from eu-west-1 to us-east-1");

        write("", "''", function("placed", ROUTE + "ReservedConcurrentExecutions: 1000000"));
        final String plan = berth("deploy --name placed --dry-run", dir).out();
        assertHas(plan, "the functions reserve 1000000 more concurrency");
        assertHas(plan, "cannot be deployed as it is");
    }
}
