package io.berth.system.lambda;

import static io.berth.system.TestCluster.oneNode;
import static io.berth.testing.Texts.assertHas;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.client.FunctionInfo;
import io.berth.system.Callers;
import io.berth.system.TestCluster;
import io.berth.testing.Http;
import io.berth.testing.Program;
import io.berth.testing.Zip;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.services.lambda.LambdaClient;

/** Python functions over HTTP, with default settings, on a worker whose CPUs they saturate. */
@Tag("long")
class LoadBalancingTest {

    @AutoClose private static TestCluster cluster;
    private static LambdaClient lambda;

    @BeforeAll
    static void startCluster() {
        Program.require("python3");
        cluster =
                TestCluster.of(
                        oneNode()
                                .frontEnds(1)
                                .workerMemoryMb(32_768)
                                .workerProperty("berth.worker.cores", "1"));
        lambda = cluster.sdk(0);
        cluster.await(
                "the worker's load", () -> cluster.operator().listWorkers().get(0).cpu() != null);
    }

    @Test
    void shouldServeManyCallersOfAComputingFunctionFromFewSandboxes() {
        deployAndMeasure("computes");

        final List<HttpResponse<String>> responses = callers(48, 6, caller -> "computes", "{}");

        assertEquals(Set.of(200), statuses(responses));
        final long sandboxes = responses.stream().map(HttpResponse::body).distinct().count();
        assertTrue(sandboxes <= 24, sandboxes + " sandboxes served 48 callers");
    }

    @Test
    void shouldFailOnlyTheCallThatCrashesItsSandboxUnderABacklogOfBriefCalls() {
        deploy("crashes");
        final CompletableFuture<List<HttpResponse<String>>> load =
                CompletableFuture.supplyAsync(
                        () -> callers(48, 120, caller -> "crashes", "{\"steps\": 0}"));
        do {
            callers(1, 15, caller -> "crashes", "{\"steps\": 0}");
            final String error = callers(1, 1, caller -> "crashes", "{\"exit\": 1}").get(0).body();
            assertHas(error, "Runtime.ExitError");
        } while (!load.isDone());
        assertEquals(
                List.of(),
                load.join().stream()
                        .map(HttpResponse::body)
                        .filter(body -> !body.contains("\"depth\""))
                        .toList());
    }

    @Test
    void shouldLetAComputingFunctionCallItself() {
        deployAndMeasure("recurses");

        final List<HttpResponse<String>> responses =
                callers(4, 1, caller -> "recurses", "{\"depth\": 5}");

        assertEquals(
                List.of("{\"depth\": 5}"),
                responses.stream().map(HttpResponse::body).distinct().toList());
    }

    @Test
    void shouldThrottleCallersBeyondTheLimitWhileTheFunctionHasBookings() {
        deployAndMeasure("limited");
        lambda.putFunctionConcurrency(
                request -> request.functionName("limited").reservedConcurrentExecutions(6));

        assertEquals(Set.of(200), statuses(callers(6, 20, caller -> "limited", "{}")));
        assertEquals(Set.of(200, 429), statuses(callers(48, 6, caller -> "limited", "{}")));
    }

    @Test
    void shouldAnswerMoreColdFunctionsAtOnceThanThereAreStartSlots() {
        IntStream.range(0, 24).forEach(i -> deploy("cold" + i));

        assertEquals(Set.of(200), statuses(callers(24, 1, caller -> "cold" + caller, "{}")));
    }

    @Test
    void shouldShowABacklogAndRedeployUnderItWithoutAFailedCall() {
        deployAndMeasure("redeployed");
        try (Callers load = loadOn("redeployed")) {
            cluster.await(
                    "explain to name the cap",
                    () ->
                            cluster.berth()
                                    .run("explain redeployed")
                                    .text()
                                    .contains("capped by its share of the CPU"));
            final Set<String> former = sandboxesOf("redeployed");
            lambda.updateFunctionConfiguration(
                    request -> request.functionName("redeployed").timeout(59));
            cluster.await(
                    "only new sandboxes",
                    () -> Collections.disjoint(former, sandboxesOf("redeployed")));
        }
    }

    @Test
    void shouldStartAVersionBeforeABusyAliasMovesToIt() {
        createAliasOfTwoVersions("aliased");
        assertStartsBeforeTheMove(
                "aliased",
                1,
                2,
                () ->
                        lambda.updateAlias(
                                request ->
                                        request.functionName("aliased")
                                                .name("live")
                                                .functionVersion("2")));
        cluster.berth().run("explain aliased:live").has("name the version");
    }

    @Test
    void shouldStartAVersionBeforeABusyAliasRollsBackToIt() {
        createAliasOfTwoVersions("reverted");
        lambda.updateAlias(
                request -> request.functionName("reverted").name("live").functionVersion("2"));

        assertStartsBeforeTheMove(
                "reverted", 2, 1, () -> cluster.berth().ok("functions rollback reverted live"));
    }

    private static void createAliasOfTwoVersions(final String name) {
        deploy(name);
        lambda.publishVersion(request -> request.functionName(name));
        lambda.updateFunctionConfiguration(request -> request.functionName(name).timeout(59));
        lambda.publishVersion(request -> request.functionName(name));
        lambda.createAlias(request -> request.functionName(name).name("live").functionVersion("1"));
    }

    private static void assertStartsBeforeTheMove(
            final String name, final int from, final int to, final Runnable move) {
        final IntFunction<FunctionInfo> version =
                number -> cluster.operator().describeFunction("default", name + ':' + number);
        try (Callers load = loadOn(name + ":live")) {
            cluster.await("bookings", () -> version.apply(from).bookings().running() > 0);
            move.run();

            final FunctionInfo next = version.apply(to);
            assertTrue(next.idle() + next.busy() > 0, "the version has no ready sandbox");
        }
    }

    private static Callers loadOn(final String function) {
        return Callers.of(
                1,
                () ->
                        assertEquals(
                                Set.of(200), statuses(callers(24, 4, caller -> function, "{}"))));
    }

    private static Set<String> sandboxesOf(final String function) {
        return callers(4, 1, caller -> function, "{}").stream()
                .map(HttpResponse::body)
                .collect(Collectors.toSet());
    }

    private static Set<Integer> statuses(final List<HttpResponse<String>> responses) {
        return responses.stream().map(HttpResponse::statusCode).collect(Collectors.toSet());
    }

    /** Calls the function until the balancer counts its calls as demand. */
    private static void deployAndMeasure(final String name) {
        deploy(name);
        cluster.await("an idle worker", () -> demand() == 0);
        cluster.await(
                "a measurement of " + name,
                () -> callers(1, 20, caller -> name, "{}").size() == 20 && demand() > 200);
    }

    private static int demand() {
        return cluster.operator().listWorkers().get(0).cpu().demand();
    }

    /** Each caller makes its calls one after the other. Neither they nor the client retry. */
    private static List<HttpResponse<String>> callers(
            final int callers,
            final int calls,
            final IntFunction<String> function,
            final String event) {
        final List<CompletableFuture<List<HttpResponse<String>>>> all = new ArrayList<>();
        for (int caller = 0; caller < callers; caller++) {
            final Http request = Http.invoke(cluster.url(0), function.apply(caller), event);
            CompletableFuture<List<HttpResponse<String>>> done =
                    CompletableFuture.completedFuture(new ArrayList<>());
            for (int call = 0; call < calls; call++) {
                done =
                        done.thenCompose(
                                responses ->
                                        request.sendAsync()
                                                .thenApply(
                                                        response -> {
                                                            responses.add(response);
                                                            return responses;
                                                        }));
            }
            all.add(done);
        }
        return all.stream().flatMap(done -> done.join().stream()).toList();
    }

    private static void deploy(final String name) {
        final Zip zip = new Zip().add("load.py", Path.of("src/test/resources/lambda/load.py"));
        final SdkBytes code = SdkBytes.fromByteArray(zip.bytes());
        lambda.createFunction(ClientScripts.function(name, "python3.11", "load", code).build());
    }
}
