package io.berth.system.lambda;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.client.FunctionInfo;
import io.berth.ops.local.LocalClusterContext;
import io.berth.system.Installed;
import io.berth.system.Said;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.services.lambda.LambdaClient;

/** Python functions over HTTP, with default settings, on a worker whose CPUs they saturate. */
@Tag("long")
class LoadBalancingTest {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private static LambdaCluster cell;
    private static LambdaClient lambda;

    @BeforeAll
    static void startCluster() {
        Installed.program("python3");
        cell =
                new LambdaCluster(
                        new LocalClusterContext()
                                .nodes(1)
                                .workers(1)
                                .frontEnds(1)
                                .workerMemoryMb(32_768)
                                .workerProperty("berth.worker.cores", "1"));
        lambda = cell.sdk(cell.url(0));
        cell.await("the worker's load", () -> cell.operator().listWorkers().get(0).cpu() != null);
    }

    @AfterAll
    static void stopCluster() {
        if (cell != null) {
            cell.close();
        }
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
            assertTrue(error.contains("Runtime.ExitError"), error);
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
        final AtomicBoolean isOver = new AtomicBoolean();
        final CompletableFuture<Void> load = callUntil(isOver, "redeployed");
        try {
            cell.await(
                    "explain to name the cap",
                    () ->
                            Said.run(
                                            "explain redeployed --dir",
                                            cell.cluster().directory().toString())
                                    .toString()
                                    .contains("capped by its share of the CPU"));
            final Set<String> former = sandboxesOf("redeployed");
            lambda.updateFunctionConfiguration(
                    request -> request.functionName("redeployed").timeout(59));
            cell.await(
                    "only new sandboxes",
                    () -> Collections.disjoint(former, sandboxesOf("redeployed")));
        } finally {
            isOver.set(true);
        }
        load.join();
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
        assertTrue(
                Said.run("explain aliased:live --dir", cell.cluster().directory().toString())
                        .toString()
                        .contains("name the version"));
    }

    @Test
    void shouldStartAVersionBeforeABusyAliasRollsBackToIt() {
        createAliasOfTwoVersions("reverted");
        lambda.updateAlias(
                request -> request.functionName("reverted").name("live").functionVersion("2"));
        final String directory = cell.cluster().directory().toString();
        assertStartsBeforeTheMove(
                "reverted",
                2,
                1,
                () -> {
                    final Said said = Said.run("functions rollback reverted live --dir", directory);
                    assertEquals(0, said.code(), said::toString);
                });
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
                number -> cell.operator().describeFunction("default", name + ':' + number);
        final AtomicBoolean isOver = new AtomicBoolean();
        final CompletableFuture<Void> load = callUntil(isOver, name + ":live");
        try {
            cell.await("bookings", () -> version.apply(from).bookings().running() > 0);
            move.run();

            final FunctionInfo next = version.apply(to);
            assertTrue(next.idle() + next.busy() > 0, "the version has no ready sandbox");
        } finally {
            isOver.set(true);
        }
        load.join();
    }

    private static CompletableFuture<Void> callUntil(
            final AtomicBoolean isOver, final String function) {
        return CompletableFuture.runAsync(
                () -> {
                    while (!isOver.get()) {
                        assertEquals(
                                Set.of(200), statuses(callers(24, 4, caller -> function, "{}")));
                    }
                });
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
        cell.await("an idle worker", () -> demand() == 0);
        cell.await(
                "a measurement of " + name,
                () -> callers(1, 20, caller -> name, "{}").size() == 20 && demand() > 200);
    }

    private static int demand() {
        return cell.operator().listWorkers().get(0).cpu().demand();
    }

    /** Each caller makes its calls one after the other. Neither they nor the client retry. */
    private static List<HttpResponse<String>> callers(
            final int callers,
            final int calls,
            final IntFunction<String> function,
            final String event) {
        final List<CompletableFuture<List<HttpResponse<String>>>> all = new ArrayList<>();
        for (int caller = 0; caller < callers; caller++) {
            final HttpRequest request =
                    HttpRequest.newBuilder(
                                    URI.create(
                                            cell.url(0)
                                                    + "/2015-03-31/functions/"
                                                    + function.apply(caller)
                                                    + "/invocations"))
                            .timeout(LambdaCluster.LIMIT)
                            .POST(HttpRequest.BodyPublishers.ofString(event))
                            .build();
            CompletableFuture<List<HttpResponse<String>>> done =
                    CompletableFuture.completedFuture(new ArrayList<>());
            for (int call = 0; call < calls; call++) {
                done =
                        done.thenCompose(
                                responses ->
                                        HTTP.sendAsync(
                                                        request,
                                                        HttpResponse.BodyHandlers.ofString())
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
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (InputStream source = LoadBalancingTest.class.getResourceAsStream("/lambda/load.py");
                ZipOutputStream zip = new ZipOutputStream(bytes)) {
            zip.putNextEntry(new ZipEntry("load.py"));
            source.transferTo(zip);
        } catch (final IOException problem) {
            throw new UncheckedIOException(problem);
        }
        lambda.createFunction(
                request ->
                        request.functionName(name)
                                .runtime("python3.11")
                                .handler("load.handler")
                                .timeout(60)
                                .role("arn:aws:iam::000000000000:role/test")
                                .code(
                                        code ->
                                                code.zipFile(
                                                        SdkBytes.fromByteArray(
                                                                bytes.toByteArray()))));
    }
}
