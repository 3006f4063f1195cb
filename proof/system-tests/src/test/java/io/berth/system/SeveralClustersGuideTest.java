package io.berth.system;

import static io.berth.system.TestCluster.oneNode;
import static io.berth.system.TestCluster.parse;
import static io.berth.system.TestCluster.read;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.concurrent.Await;
import io.berth.front.access.AccessKey;
import io.berth.testing.Http;
import io.berth.testing.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.services.lambda.LambdaClient;
import software.amazon.awssdk.services.lambda.model.InvocationType;
import software.amazon.awssdk.services.lambda.model.LambdaException;

/**
 * Moves a busy tenant with the commands of {@code docs/lambda/guides/move-a-tenant.md}. Its
 * functions note each run in one file for both clusters.
 */
@Tag("long")
@Tag("concurrent")
@Timeout(480)
class SeveralClustersGuideTest {
    private static final int LIMIT = 4;
    private static final int RESERVED = 2;
    private static final Duration PATIENCE = Duration.ofMinutes(3);
    private static final Duration PACE = Duration.ofMillis(250);

    /** Outlasts the commands that follow the stop of the old cluster, unless they wait for it. */
    private static final int LONG_CALL_S = 10;

    /** Keeps events waiting in the old cluster until step 4 has revoked its keys. */
    private static final int DELAY_S = 15;

    private static final String TEMPLATE =
            """
            Transform: AWS::Serverless-2016-10-31
            Parameters:
              Triggers: {Type: String, Default: "true"}
            Globals:
              Function: {Runtime: python3.12, CodeUri: src, Handler: app.handler, Timeout: 30, Environment: {Variables: {BERTH_ALLOW_OTHER_RUNTIME: "true"}}}
            Resources:
              Page:
                Type: AWS::Serverless::Function
                Properties:
                  FunctionName: page
                  ReservedConcurrentExecutions: %1$d
                  Events:
                    Get: {Type: HttpApi, Properties: {Method: GET, Path: "/{seconds}"}}
              Job:
                Type: AWS::Serverless::Function
                Properties:
                  FunctionName: job
                  ReservedConcurrentExecutions: %1$d
                  AutoPublishAlias: live
                  ProvisionedConcurrencyConfig: {ProvisionedConcurrentExecutions: 1}
                  Events:
                    Tick:
                      Type: Schedule
                      Properties: {Schedule: "cron(* * * * ? *)", Enabled: !Ref Triggers}
            """
                    .formatted(RESERVED);

    private static final String HANDLER =
            """
            import os, time

            def handler(event, context):
                begin = time.monotonic_ns()
                if "rawPath" in event:
                    kind, name, seconds = "call", "-", float(event["rawPath"][1:])
                elif "time" in event:
                    kind, name, seconds = "tick", event["time"], 0
                else:
                    kind, name, seconds = "event", event["name"], 0.05
                time.sleep(seconds)
                with open("%s", "a") as notes:
                    notes.write(f"{os.environ['AWS_ENDPOINT_URL']} {kind} {name} {begin} {time.monotonic_ns()}\\n")
                return "done"
            """;

    /** One run of a function, in the cluster whose front end has this URL. */
    private record Run(String url, String kind, String name, long beginNs, long endNs) {
        static Run of(final String note) {
            final String[] words = note.split(" ");
            return new Run(
                    words[0],
                    words[1],
                    words[2],
                    Long.parseLong(words[3]),
                    Long.parseLong(words[4]));
        }

        boolean isIn(final TestCluster cluster) {
            return url.equals(cluster.url(0));
        }
    }

    @TempDir private Path directory;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Queue<Future<?>> traffic = new ConcurrentLinkedQueue<>();
    private final Queue<String> accepted = new ConcurrentLinkedQueue<>();
    private final AtomicInteger sent = new AtomicInteger();
    private volatile String sourceSeconds = "0.3";
    private volatile boolean isOver;
    private TestCluster source;
    private TestCluster target;
    private LambdaClient ofSource;
    private Path notes;

    @BeforeEach
    void deployInTheOldCluster() throws IOException {
        Program.requireAll("python3", "jq");
        notes = Files.createFile(directory.resolve("notes"));
        final Path shop = Files.createDirectories(directory.resolve("shop/src")).getParent();
        Files.writeString(shop.resolve("template.yaml"), TEMPLATE);
        Files.writeString(shop.resolve("src/app.py"), HANDLER.formatted(notes));
        source = start();
        target = start();
        for (final TestCluster cluster : List.of(source, target)) {
            cluster.berth().ok("policy set --unreserved-floor 0");
            // As after 'berth init', the front end then uses the cluster's access keys.
            cluster.berth().ok("access-keys create other");
        }
        Files.write(
                Files.createDirectories(directory.resolve("berth")).resolve("cells"),
                List.of("old = " + source.ingress(), "new = " + target.ingress()));
        source.berth().ok("tenants set default --concurrency", LIMIT);
        source.berth().ok("deploy", shop);
        ofSource = clientOf(source, source.berth().ok("access-keys create"));
    }

    /** Without isolation, the functions of both clusters can write to the same file. */
    private static TestCluster start() {
        return TestCluster.of(
                oneNode()
                        .eventMembers(1)
                        .frontEnds(1)
                        .workerProperty("berth.worker.isolation", "plain"));
    }

    @AfterEach
    void stop() {
        isOver = true;
        threads.shutdownNow();
        CloseHelper.closeAll(source, target);
    }

    @Test
    void shouldKeepTheLimitAndRunEachEventOnce() throws Exception {
        callSite(source);
        callSite(source);
        repeat(() -> sendEvent(ofSource, 0));
        final Future<?> switched = threads.submit(this::switchCallers);
        try (Guide guide =
                new Guide("docs/lambda/guides/move-a-tenant.md", directory.resolve("shop"))) {
            // The front end of a local cluster serves only the tenant "default".
            guide.variable("XDG_CONFIG_HOME", directory.toString())
                    .replace(" shop ", " default ")
                    .replace("\"shop\"", "\"default\"")
                    .replace("--concurrency 500", "--concurrency " + LIMIT)
                    .replace(
                            "## 3. Switch the callers",
                            "```sh\ntouch ../step-3; until [ -e ../step-4 ]; do sleep 0.1; done\n```")
                    .run(1);
        }
        switched.get();
        await("a tick in the new cluster", run -> run.isIn(target) && run.kind.equals("tick"));
        isOver = true;
        for (final Future<?> caller : traffic) {
            caller.get();
        }
        target.await("the last events", () -> open(target) == 0);

        assertEquals(0, open(source));
        assertEquals(accepted.stream().sorted().toList(), namesOf("event"));
        assertEachMinuteRanOnce();
        assertClustersTookTurns();
    }

    /** Step 3. The callers of the old cluster continue, as if they had missed the change. */
    private Void switchCallers() throws IOException {
        try {
            assertTrue(
                    Await.until(PATIENCE, PACE, () -> Files.exists(directory.resolve("step-3"))));
            final LambdaClient ofTarget = clientOf(target, read(directory.resolve("shop/new.env")));
            sendEvent(ofTarget, 0);
            assertTrue(open(target) > 0, "no event waits in the new cluster");
            repeat(() -> sendEvent(ofTarget, 0));
            for (int i = 0; i <= RESERVED; i++) {
                callSite(target);
            }
            sourceSeconds = Integer.toString(LONG_CALL_S);
            for (int i = 0; i < 10; i++) {
                sendEvent(ofSource, DELAY_S);
            }
            return null;
        } finally {
            Files.createFile(directory.resolve("step-4"));
        }
    }

    private void callSite(final TestCluster cluster) {
        repeat(
                () -> {
                    final String response =
                            Http.sendToHost(
                                    cluster.port(0),
                                    "shop.default.localhost",
                                    "GET /" + (cluster == source ? sourceSeconds : "0.3"),
                                    "");
                    assertTrue(response.matches("(?s)(200|429) .*"), response);
                });
    }

    /** Only the old cluster may refuse an event, once the key is revoked. */
    private void sendEvent(final LambdaClient client, final int delayS) {
        final String name = "e" + sent.incrementAndGet();
        try {
            client.invoke(
                    request ->
                            request.functionName("job:live")
                                    .invocationType(InvocationType.EVENT)
                                    .payload(
                                            SdkBytes.fromUtf8String("{\"name\": \"" + name + "\"}"))
                                    .overrideConfiguration(
                                            more ->
                                                    more.putHeader(
                                                            "X-Berth-Delay-Seconds",
                                                            Integer.toString(delayS))));
            accepted.add(name);
        } catch (final LambdaException refusal) {
            assertTrue(client == ofSource && refusal.statusCode() == 403, refusal::toString);
        }
    }

    private void repeat(final Runnable request) {
        traffic.add(
                threads.submit(
                        () ->
                                Await.until(
                                        Duration.ofMinutes(10),
                                        PACE,
                                        () -> {
                                            request.run();
                                            return isOver;
                                        })));
    }

    private static LambdaClient clientOf(final TestCluster cluster, final String exports) {
        final String id = exports.replaceFirst("(?s).*AWS_ACCESS_KEY_ID='?([^'\\s]+).*", "$1");
        final String secret =
                exports.replaceFirst("(?s).*AWS_SECRET_ACCESS_KEY='?([^'\\s]+).*", "$1");
        return cluster.sdk(cluster.url(0), new AccessKey(id, "default", secret));
    }

    /** Returns how many events wait or run. */
    private static long open(final TestCluster cluster) {
        long sum = 0;
        for (final JsonNode counts :
                parse(cluster.berth().ok("events list --json")).findValues("counts")) {
            sum += counts.get("waiting").asLong() + counts.get("running").asLong();
        }
        return sum;
    }

    private void assertEachMinuteRanOnce() {
        final List<Instant> ticks = namesOf("tick").stream().map(Instant::parse).toList();
        assertEquals(
                Stream.iterate(ticks.get(0), tick -> tick.plusSeconds(60))
                        .limit(ticks.size())
                        .toList(),
                ticks);
    }

    private void assertClustersTookTurns() {
        final List<Run> runs = runs().toList();
        for (final TestCluster cluster : List.of(source, target)) {
            assertEquals(
                    List.of("call", "event", "tick"),
                    runs.stream()
                            .filter(run -> run.isIn(cluster))
                            .map(Run::kind)
                            .distinct()
                            .sorted()
                            .toList());
        }
        assertTrue(peak(runs) <= LIMIT, () -> peak(runs) + " runs at a time");
        assertEquals(RESERVED, peak(runs.stream().filter(run -> run.kind.equals("call")).toList()));
        final long lastEndNs =
                runs.stream()
                        .filter(run -> run.isIn(source))
                        .mapToLong(Run::endNs)
                        .max()
                        .orElseThrow();
        assertEquals(
                List.of(),
                runs.stream().filter(run -> run.isIn(target) && run.beginNs < lastEndNs).toList(),
                "runs before the old cluster had finished");
    }

    /** Returns the most runs that overlap. */
    private static long peak(final List<Run> runs) {
        return runs.stream()
                .mapToLong(
                        one ->
                                runs.stream()
                                        .filter(
                                                other ->
                                                        other.beginNs <= one.beginNs
                                                                && one.beginNs < other.endNs)
                                        .count())
                .max()
                .orElse(0);
    }

    private List<String> namesOf(final String kind) {
        return runs().filter(run -> run.kind.equals(kind)).map(Run::name).sorted().toList();
    }

    private Stream<Run> runs() {
        return read(notes).lines().map(Run::of);
    }

    private void await(final String what, final Predicate<Run> isIt) {
        assertTrue(Await.until(PATIENCE, PACE, () -> runs().anyMatch(isIt)), what);
    }
}
