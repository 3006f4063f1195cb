package io.berth.system.lambda;

import static io.berth.system.TestCluster.read;
import static io.berth.system.TestCluster.threeNodes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.client.FunctionSettings;
import io.berth.history.CheckerSettings;
import io.berth.history.HistoryChecker;
import io.berth.history.HistoryReport;
import io.berth.ops.local.LocalProcess;
import io.berth.ops.local.Signal;
import io.berth.proof.harness.FunctionJar;
import io.berth.proof.harness.Harness;
import io.berth.system.TestCluster;
import io.berth.testing.Http;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.services.lambda.LambdaClient;
import software.amazon.awssdk.services.lambda.model.InvokeResponse;
import software.amazon.awssdk.services.lambda.model.LambdaException;

/** The Java SDK, with its own time limits and retries, against front ends behind HAProxy. */
@Tag("long")
@Tag("concurrent")
@Timeout(600)
class SdkRepeatsTest {
    private static final int CALLERS = 8;
    private static final int RESERVED = 6;
    private static final String INVOKE = "/2015-03-31/functions/slow/invocations";
    private static final String STREAM =
            "/2021-11-15/functions/slow/response-streaming-invocations";

    private final ExecutorService threads = Executors.newCachedThreadPool();

    /** By call; 0: no answer came. */
    private final Map<String, Integer> statuses = new ConcurrentHashMap<>();

    private final AtomicInteger served = new AtomicInteger();
    private volatile boolean isOver;
    @TempDir private Path directory;
    private TestCluster cluster;
    private Path notes;

    @AfterEach
    void stop() {
        isOver = true;
        threads.shutdownNow();
        CloseHelper.close(cluster);
    }

    @Test
    void shouldRunEachRequestOnceWhoeverTimesOutOrDies() throws Exception {
        HaProxy.program();
        notes = Files.createFile(directory.resolve("runs"));
        cluster = TestCluster.of(threeNodes().workers(2).frontEnds(2).records(true));
        create("slow", FunctionSettings.NONE_RESERVED);
        create("quick", RESERVED);
        final HaProxy proxy = cluster.own(new HaProxy(directory, cluster.url(0), cluster.url(1)));
        cluster.await("HAProxy", proxy::listens);

        repeatByHand();
        outlastTimeoutAndFrontEnd();
        repeatABookedCall();
        killUnderLoad(cluster.sdk(proxy.url(), TestCluster.ANY_KEY));

        final List<String> runs = runs();
        final Set<String> ran = new HashSet<>(runs);
        assertEquals(ran.size(), runs.size(), "calls ran twice");
        statuses.forEach(
                (name, status) -> {
                    if (status == 200 || status == 429 || status == 500) {
                        assertEquals(
                                status == 200, ran.contains(name), name + " was told " + status);
                    }
                });
        final HistoryReport report =
                HistoryChecker.check(
                        cluster.local().history().recorded(false), CheckerSettings.lenient());
        assertTrue(report.holds(), report::complaint);
        assertTrue(report.runs() >= runs.size(), report::toString);
    }

    private void create(final String name, final long reserved) {
        final Consumer<FunctionSettings.Draft> code =
                FunctionJar.asCode(directory.resolve(name + ".jar"), NotingFunction.class);
        cluster.createFunction(
                FunctionSettings.defaults("default", name)
                        .with(
                                draft -> {
                                    code.accept(draft);
                                    draft.timeoutNs =
                                            TimeUnit.SECONDS.toNanos(
                                                    reserved == RESERVED ? 10 : 60);
                                    draft.reservedConcurrency = reserved;
                                }));
    }

    private void repeatByHand() throws Exception {
        for (final String path : List.of(INVOKE, STREAM)) {
            final String name = UUID.randomUUID().toString();
            for (int number = 1; number <= 2; number++) {
                final String body = attempt(number - 1, path, name, number, 0).get().body();
                assertTrue(body.contains(payload(name, 0)), body);
            }
        }
        assertEquals(payload("overtaken", 0), attempt(1, INVOKE, "overtaken", 2, 0).get().body());
        assertEquals(409, attempt(0, INVOKE, "overtaken", 1, 0).get().statusCode());
        assertEquals(3, runs().size());
    }

    /** 40 s are more than the SDK waits for an answer, and more than a dead client's grace. */
    private void outlastTimeoutAndFrontEnd() throws Exception {
        final LambdaClient sdk = cluster.sdk(1);
        final Future<Integer> patient = threads.submit(() -> call(sdk, "slow", "patient", 40_000));
        attempt(0, INVOKE, "orphan", 1, 40_000);
        cluster.await("both runs", () -> runs().containsAll(List.of("patient", "orphan")));
        cluster.strike(Signal.KILL, cluster.frontEnd(0));
        assertEquals(
                payload("orphan", 40_000), attempt(1, INVOKE, "orphan", 2, 40_000).get().body());
        assertEquals(200, patient.get());
        assertEquals(5, runs().size());
        cluster.restartFrontEnds();
    }

    /** The calls of one booking share an id, and the log knows of none but the first. */
    private void repeatABookedCall() {
        final Set<String> ids = new HashSet<>();
        cluster.await(
                "a booked call",
                () -> IntStream.range(0, 20).anyMatch(i -> !ids.add(callOfSlow())));
        final List<String> before = runs();
        final String booked = before.get(before.size() - 1);
        assertEquals(payload(booked, 0), attempt(1, INVOKE, booked, 2, 0).join().body());
        assertEquals(before, runs());
    }

    private String callOfSlow() {
        return attempt(0, INVOKE, UUID.randomUUID().toString(), 1, 0)
                .join()
                .headers()
                .firstValue("X-Berth-Call-Id")
                .orElseThrow();
    }

    private void killUnderLoad(final LambdaClient sdk) throws Exception {
        final List<Future<?>> callers = new ArrayList<>();
        for (int i = 0; i < CALLERS; i++) {
            callers.add(
                    threads.submit(
                            () -> {
                                while (!isOver) {
                                    final String name = UUID.randomUUID().toString();
                                    statuses.put(name, call(sdk, "quick", name, 40));
                                }
                            }));
        }
        awaitServed(callers);
        cluster.strike(Signal.KILL, cluster.frontEnd(1));
        awaitServed(callers);
        cluster.restartFrontEnds();
        cluster.strike(Signal.KILL, cluster.node(cluster.local().awaitLeader(Harness.LIMIT)));
        awaitServed(callers);
        // Together, so that there are repeats whose first attempt nobody can tell of.
        final LocalProcess busiest =
                Collections.max(
                        cluster.local().workers(),
                        Comparator.comparingInt(one -> cluster.worker(one).busy()));
        cluster.strike(Signal.KILL, List.of(busiest, cluster.frontEnd(0)));
        awaitServed(callers);
        isOver = true;
        for (final Future<?> caller : callers) {
            caller.get();
        }
    }

    private void awaitServed(final List<Future<?>> callers) {
        final int wanted = served.get() + 200;
        cluster.await(
                "results",
                () -> served.get() >= wanted || callers.stream().anyMatch(Future::isDone));
    }

    private int call(
            final LambdaClient sdk, final String function, final String name, final int ms) {
        try {
            final InvokeResponse answer =
                    sdk.invoke(
                            request ->
                                    request.functionName(function)
                                            .payload(SdkBytes.fromUtf8String(payload(name, ms))));
            assertEquals(payload(name, ms), answer.payload().asUtf8String());
            served.incrementAndGet();
            return answer.statusCode();
        } catch (final LambdaException refused) {
            return refused.statusCode();
        } catch (final SdkClientException silence) {
            return 0;
        }
    }

    private CompletableFuture<HttpResponse<String>> attempt(
            final int frontEnd,
            final String path,
            final String name,
            final int number,
            final int ms) {
        return Http.post(cluster.url(frontEnd) + path, payload(name, ms))
                .header("amz-sdk-invocation-id", name)
                .header("amz-sdk-request", "attempt=" + number + "; max=3")
                .sendAsync();
    }

    private String payload(final String name, final int ms) {
        return "\"" + notes + '|' + name + '|' + ms + '"';
    }

    private List<String> runs() {
        return read(notes).lines().toList();
    }
}
