package io.berth.events.sources;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.aws.Arn;
import io.berth.events.Mapping;
import io.berth.events.Outcome;
import io.berth.events.Target;
import io.berth.events.sources.QueueProxy.Fault;
import io.berth.events.state.Command;
import io.berth.events.state.RunResult;
import io.berth.json.Json;
import io.berth.requests.FunctionCapacity;
import io.berth.testing.Eventually;
import io.berth.wire.TraceHeader;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Runs a poller and the SDK's client through a proxy that injects faults. The test plays the
 * function.
 */
class SqsPollerTest implements BatchTarget {
    private static final String RECEIVE = "ReceiveMessage";
    private static final String DELETE = "DeleteMessageBatch";
    private static final String HIDE = "ChangeMessageVisibilityBatch";
    private static final RunResult SUCCESS = RunResult.of(RunResult.Kind.SUCCESS, "{}");

    private final ModelQueue queue = new ModelQueue();
    private final QueueProxy proxy;

    /** The receipts in each call, as ID-DELIVERY. */
    private final Queue<List<String>> calls = new ConcurrentLinkedQueue<>();

    private volatile Function<JsonNode, CompletableFuture<RunResult>> function =
            records -> after(0, SUCCESS);
    private long timeoutMs = 2_000;
    private int concurrency = 1;
    private boolean stopsLoops = true;
    private UnaryOperator<Mapping> settings = mapping -> mapping.withFilters(List.of());
    private volatile String lastTrace;
    private Poller poller;

    SqsPollerTest() throws IOException {
        proxy = new QueueProxy(queue);
    }

    @AfterEach
    void stop() {
        try (proxy) {
            proxy.faults = (action, number) -> Fault.NONE;
            poller.abandon();
            await(poller::hasEnded);
        }
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void shouldRunABatchOnceAlthoughSomeOfItsDeletesFail(final Fault fault) {
        fail(DELETE, 1, 2, fault);
        start(30, 30, 60_000);
        awaitEmpty();
        assertEquals(List.of(firstDeliveries(30)), calls());
    }

    @Test
    void shouldKeepFillingABatchAfterAFailedReceive() {
        fail(RECEIVE, 2, 3, Fault.ERROR);
        start(20, 20, 60_000);
        awaitEmpty();
        assertEquals(List.of(firstDeliveries(20)), calls());
    }

    @Test
    void shouldShowFailingDeletesAndRetryThemAfterAChangeOfSettings() {
        fail(DELETE, 1, Integer.MAX_VALUE, Fault.DENIAL);
        start(1, 1, 0);
        await(() -> poller.progress().problem().contains("AccessDenied"));
        poller.finish();
        fail(DELETE, 1, proxy.count(DELETE) + 3, Fault.DENIAL);
        await(poller::hasEnded);
        assertEquals(0, queue.size());
    }

    @Test
    void shouldAcceptThatTheFunctionDeletesItsOwnMessages() {
        function =
                records -> {
                    queue.change("0-1", -1);
                    return after(0, SUCCESS);
                };
        start(20, 20, 60_000);
        awaitEmpty();
        stop();
        assertEquals(2, proxy.count(DELETE));
    }

    @Test
    void shouldDeleteWhatMatchesNoFilterAndFillTheBatchWithTheRest() {
        settings =
                mapping ->
                        mapping.withFilters(
                                List.of("{\"body\":{\"n\":[1]}}", "{\"body\":{\"n\":[4]}}"));
        fail(DELETE, 1, 1, Fault.ERROR);
        start(6, 2, 60_000);
        awaitEmpty();
        assertEquals(List.of(List.of("1-1", "4-1")), calls());
    }

    @Test
    void shouldDeleteNothingByFiltersThatWereReplacedDuringThePoll() {
        settings = mapping -> mapping.withFilters(List.of("{\"body\":[\"other\"]}"));
        proxy.faults =
                (action, number) -> {
                    if (action.equals(RECEIVE)) {
                        poller.finish();
                    }
                    return Fault.NONE;
                };
        start(1, 1, 0);
        await(poller::hasEnded);
        assertEquals(List.of(), calls());
        assertTrue(queue.hiddenMs(0) <= 0);
    }

    @ParameterizedTest
    @CsvSource({"true, false, 16, 1", "false, false, 20, 0", "true, true, 20, 0"})
    void shouldStopALoopUnlessItIsAllowedOrItsMappingIsOld(
            final boolean stops, final boolean isOld, final int runs, final int left) {
        stopsLoops = stops;
        settings = isOld ? mapping -> mapping : settings;
        function =
                records -> {
                    if (calls.size() < 20) {
                        queue.send("again", lastTrace);
                    }
                    return after(0, SUCCESS);
                };
        start(1, 1, 0);
        await(() -> queue.size() == 0 || poller.progress().problem().contains("recursive loop"));
        assertEquals(List.of(runs, left), List.of(calls.size(), queue.size()));
    }

    @Test
    void shouldNotBlameAMessageForTheChainsOfOthersInItsBatch() {
        final String first = TraceHeader.start("f");
        List.of("15", "14", "0")
                .forEach(repeats -> queue.send("a", first.replaceFirst("0$", repeats)));
        start(0, 3, 0);
        await(() -> queue.size() == 1);
        assertEquals(List.of(List.of("1-1", "2-1")), calls());
        assertTrue(lastTrace.endsWith(":1"), lastTrace);
    }

    @Test
    void shouldSplitABatchAboveThePayloadLimit() {
        function =
                records ->
                        after(
                                0,
                                records.size() > 1
                                        ? RunResult.of(RunResult.Kind.TOO_LARGE, "")
                                        : SUCCESS);
        start(2, 2, 0);
        awaitEmpty();
        assertEquals(List.of(firstDeliveries(2), List.of("0-1"), List.of("1-1")), calls());
    }

    @Test
    void shouldRetryGivingBackMessagesThatHaveNotRun() {
        function =
                records -> {
                    poller.finish();
                    return after(0, RunResult.of(RunResult.Kind.NOT_RUN, "throttled"));
                };
        fail(HIDE, 1, 2, Fault.PART);
        start(2, 2, 0);
        await(poller::hasEnded);
        assertTrue(queue.hiddenMs(0) <= 0 && queue.hiddenMs(1) <= 0);
    }

    @Test
    @Tag("long")
    void shouldKeepTheVisibilityTimeoutThatTheFunctionHasSet() {
        queue.visibilityS = 2;
        function =
                records -> {
                    queue.change("0-1", 600);
                    return after(1_500, RunResult.of(RunResult.Kind.ERROR, "later"));
                };
        start(1, 1, 0);
        await(() -> poller.progress().failed() == 1);
        stop();
        assertTrue(queue.hiddenMs(0) > 500_000);
    }

    @Test
    @Tag("long")
    void shouldRetryExtensionsForAFunctionThatMayOutlastTheVisibilityTimeout() {
        queue.visibilityS = 3;
        timeoutMs = 60_000;
        concurrency = 2;
        function = records -> after(3_500, SUCCESS);
        fail(HIDE, 1, 4, Fault.THROTTLE);
        start(1, 1, 0);
        awaitEmpty();
        assertEquals(List.of(firstDeliveries(1)), calls());
    }

    @Test
    @Tag("long")
    void shouldRunOnlyTheNewDeliveryOfAMessageThatCouldNotBeKeptInvisible() {
        queue.visibilityS = 2;
        fail(HIDE, 1, Integer.MAX_VALUE, Fault.ERROR);
        start(1, 2, 60_000);
        awaitEmpty();
        assertEquals(List.of(List.of("0-2")), calls());
    }

    @Test
    @Tag("long")
    void shouldRunAMessageAgainOnceItsDeleteHasFailedUntilItIsVisible() {
        queue.visibilityS = 2;
        proxy.faults =
                (action, number) ->
                        action.equals(DELETE) && calls.size() == 1 ? Fault.ERROR : Fault.NONE;
        start(1, 1, 0);
        awaitEmpty();
        assertEquals(List.of(List.of("0-1"), List.of("0-2")), calls());
        assertTrue(proxy.count(DELETE) > SqsBatch.ATTEMPTS && proxy.count(DELETE) < 30);
    }

    @Test
    @Tag("long")
    void shouldFollowAChangeOfTheQueuesVisibilityTimeout() {
        proxy.faults =
                (action, number) ->
                        action.startsWith("GetQueue") && number == 1 ? Fault.CUT : Fault.NONE;
        start(0, 1, 0);
        await(() -> queue.requestedS == 30);
        queue.visibilityS = 600;
        await(() -> queue.requestedS == 600);
    }

    /** No delete fails for a whole visibility timeout here, so no message may succeed twice. */
    @Test
    @Tag("long")
    @Tag("release")
    void shouldRunEachOf100000MessagesToSuccessOnceWhileOneRequestInTenFails() {
        final int count = 100_000;
        final long seed = System.nanoTime();
        final Random random = new Random(seed);
        final List<Fault> failures =
                List.of(Fault.ERROR, Fault.THROTTLE, Fault.DENIAL, Fault.CUT, Fault.PART);
        proxy.faults =
                (action, number) -> {
                    final int percent = random.nextInt(100);
                    return percent < 10
                            ? failures.get(percent % failures.size())
                            : percent == 10 ? Fault.DELAY : Fault.NONE;
                };
        final AtomicIntegerArray successes = new AtomicIntegerArray(count);
        function =
                records -> {
                    final ObjectNode response = Json.object();
                    for (final JsonNode record : records) {
                        final JsonNode id = record.get("messageId");
                        if (record.get("receiptHandle").asText().endsWith("00-1")) {
                            response.withArrayProperty("batchItemFailures")
                                    .addObject()
                                    .set("itemIdentifier", id);
                        } else {
                            successes.incrementAndGet(id.asInt());
                        }
                    }
                    // A few calls outlast the visibility timeout, and so depend on extensions.
                    return after(
                            random.nextInt(500) == 0 ? 7_000 : 0,
                            RunResult.of(RunResult.Kind.SUCCESS, response.toString()));
                };
        queue.visibilityS = 6;
        timeoutMs = 60_000;
        concurrency = 50;
        start(count, 10, 0);
        for (int left = count - 10_000; left >= 0; left -= 10_000) {
            final int most = left;
            await(() -> queue.size() <= most);
        }
        assertEquals(
                List.of(),
                IntStream.range(0, count).filter(id -> successes.get(id) != 1).boxed().toList(),
                "seed " + seed);
        assertTrue(proxy.count(HIDE) > 0);
    }

    private void fail(final String failing, final int first, final int last, final Fault fault) {
        proxy.faults =
                (action, number) ->
                        action.equals(failing) && number >= first && number <= last
                                ? fault
                                : Fault.NONE;
    }

    private void start(final int messages, final int batchSize, final int windowMs) {
        IntStream.range(0, messages).forEach(number -> queue.send("{\"n\":" + number + "}", ""));
        final Pollers.Shared shared = new Pollers.Shared(this, warning -> {});
        shared.sharePercent = 100;
        final Mapping mapping =
                PlayedTarget.mappingOf(
                        Target.of("shop", "f"),
                        Mapping.Source.ofQueue(Arn.of("sqs", "us-east-1", "q")),
                        new Mapping.Batching(
                                batchSize,
                                windowMs,
                                true,
                                concurrency,
                                Mapping.UNLIMITED,
                                Mapping.UNLIMITED));
        poller = new SqsPoller(settings.apply(mapping), proxy.broker(), shared);
        poller.startAfter(null);
    }

    private List<List<String>> calls() {
        return List.copyOf(calls);
    }

    private static List<String> firstDeliveries(final int count) {
        return IntStream.range(0, count).mapToObj(id -> id + "-1").toList();
    }

    private static CompletableFuture<RunResult> after(final long delayMs, final RunResult result) {
        return new CompletableFuture<RunResult>()
                .completeOnTimeout(result, delayMs, TimeUnit.MILLISECONDS);
    }

    private void awaitEmpty() {
        await(() -> queue.size() == 0);
    }

    private void await(final BooleanSupplier condition) {
        Eventually.await(
                Duration.ofSeconds(90),
                () -> queue.size() + " messages are left: " + poller.progress(),
                condition);
    }

    @Override
    public FunctionCapacity capacity(final Target target) {
        return new FunctionCapacity(true, -1, 1_000, 1, 1, 0, 1_000, timeoutMs, false);
    }

    @Override
    public CompletableFuture<Boolean> stopsLoops(final Target target) {
        return CompletableFuture.completedFuture(stopsLoops);
    }

    @Override
    public CompletableFuture<RunResult> run(
            final Target target, final byte[] payload, final String traceId) {
        final JsonNode records = Json.objectOf(payload).get("Records");
        calls.add(records.findValuesAsText("receiptHandle"));
        lastTrace = traceId.isEmpty() ? TraceHeader.start("f") : traceId;
        return function.apply(records);
    }

    @Override
    public CompletableFuture<Outcome> keep(final Command.KeepFailed record) {
        throw new AssertionError("a queue keeps its own failed messages");
    }
}
