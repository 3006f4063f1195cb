package io.berth.system.lambda;

import static io.berth.system.TestCluster.oneNode;
import static io.berth.system.TestCluster.read;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.client.FunctionSettings;
import io.berth.history.CheckerSettings;
import io.berth.history.HistoryChecker;
import io.berth.history.HistoryReport;
import io.berth.manifest.FunctionRuntime;
import io.berth.ops.local.Signal;
import io.berth.proof.process.ProcessFunctions;
import io.berth.system.TestCluster;
import io.berth.testing.Http;
import io.berth.testing.Program;
import java.io.UncheckedIOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Injects faults while calls wait in real sandboxes. The function itself records what has run. */
@Tag("long")
@Timeout(600)
class WaitingCallsTest {
    private static final int CALLERS = 32;
    private static final int ROUNDS = 2;
    private static final int CALLS_BETWEEN_FAULTS = 100;
    private static final String RETURNED = "returned";

    /** Its result says whether the bootstrap has found the header of a call that was sent ahead. */
    private static final String SOURCE =
            """
            const { appendFileSync } = require("node:fs");
            const { includes } = String.prototype;
            let sawAhead = false;
            String.prototype.includes = function (text, from) {
              const isFound = includes.call(this, text, from);
              sawAhead ||= isFound && text === "\\nBerth-Ahead: ";
              return isFound;
            };
            const BUSY_MS = { none: 0.5, block: 80, timeout: 60_000 };
            exports.handler = async ({ notes, name, fault }) => {
              appendFileSync(notes, name + "\\n");
              if (fault === "exit") process.exit(1);
              if (fault === "kill") process.kill(process.pid, "SIGKILL");
              for (const end = performance.now() + BUSY_MS[fault]; performance.now() < end; );
              const result = [name, sawAhead];
              sawAhead = false;
              return result;
            };
            """;

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Future<?>> callers = new ArrayList<>();
    private final Map<String, String> outcomes = new ConcurrentHashMap<>();
    private final Queue<String> faults = new ConcurrentLinkedQueue<>();
    private final AtomicInteger withCallsAhead = new AtomicInteger();
    private final AtomicInteger faultsOver = new AtomicInteger();
    private volatile int frontEnd;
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
    void shouldRunNoCallTwiceAndNeverDenyARun() throws Exception {
        Program.require("node");
        notes = Files.createFile(directory.resolve("runs"));
        cluster =
                TestCluster.of(
                        oneNode()
                                .workers(2)
                                .frontEnds(2)
                                .separate(false)
                                .records(true)
                                .workerProperty("berth.worker.isolation", "plain"));
        deploy(0, CALLERS);
        for (int i = 0; i < CALLERS; i++) {
            callers.add(threads.submit(this::keepCalling));
        }

        for (int round = 1; round <= ROUNDS; round++) {
            List.of("block", "exit", "kill", "timeout").forEach(this::inject);
            awaitCallsAhead();
            deploy(round, CALLERS);
            awaitCallsAhead();
            recallFor(round % 2, round);
        }
        awaitCallsAhead();
        cluster.strike(Signal.KILL, cluster.worker(0));
        frontEnd = 1;
        awaitCallsAhead();
        isOver = true;
        for (final Future<?> caller : callers) {
            caller.get();
        }

        judge();
    }

    private void judge() {
        final List<String> runs = read(notes).lines().toList();
        final Set<String> ran = new HashSet<>(runs);
        assertEquals(ran.size(), runs.size(), "calls ran twice");
        outcomes.forEach(
                (name, outcome) -> {
                    switch (outcome) {
                        case RETURNED -> assertTrue(ran.contains(name), name);
                        case "429", "500" -> assertFalse(ran.contains(name), name + ": " + outcome);
                        default -> assertTrue(outcome.matches("200|409"), name + ": " + outcome);
                    }
                });
        assertTrue(outcomes.containsValue("409"), "the killed relay has left no unknown outcome");
        assertEquals(
                3 * ROUNDS,
                outcomes.values().stream().filter("200"::equals).count(),
                "only the calls that exit, are killed or time out may fail");
        final HistoryReport report =
                HistoryChecker.check(
                        cluster.local().history().recorded(false), CheckerSettings.lenient());
        assertTrue(report.holds(), report::complaint);
    }

    /**
     * Under a limit of one call, a front end gets a slot only if the other's bookings are recalled.
     */
    private void recallFor(final int other, final int version) {
        deploy(version, 1);
        frontEnd = other;
        cluster.await(
                "a result under the limit",
                () -> call(UUID.randomUUID().toString(), "none").equals(RETURNED));
        deploy(version, CALLERS);
    }

    private void deploy(final int version, final long reserved) {
        final FunctionSettings settings =
                FunctionSettings.defaults("default", "brief")
                        .with(
                                draft -> {
                                    draft.timeoutNs = TimeUnit.SECONDS.toNanos(2);
                                    draft.reservedConcurrency = reserved;
                                });
        cluster.createFunction(
                ProcessFunctions.script(
                        cluster.local(), settings, FunctionRuntime.NODE, SOURCE + "// " + version));
    }

    private void inject(final String fault) {
        awaitCallsAhead();
        final int before = faultsOver.get();
        faults.add(fault);
        cluster.await("the fault " + fault, () -> faultsOver.get() > before || hasFailed());
    }

    private void awaitCallsAhead() {
        final int wanted = withCallsAhead.get() + CALLS_BETWEEN_FAULTS;
        cluster.await("calls in a sandbox", () -> withCallsAhead.get() >= wanted || hasFailed());
    }

    private boolean hasFailed() {
        return callers.stream().anyMatch(Future::isDone);
    }

    private void keepCalling() {
        while (!isOver) {
            final String fault = faults.poll();
            String outcome;
            do {
                final String name = UUID.randomUUID().toString();
                outcome = call(name, fault == null ? "none" : fault);
                outcomes.put(name, outcome);
            } while (fault != null && outcome.equals("429"));
            faultsOver.addAndGet(fault == null ? 0 : 1);
        }
    }

    /** Repeats a call without a response at the other front end, as an SDK would. */
    private String call(final String name, final String fault) {
        HttpResponse<String> response;
        try {
            response = attempt(frontEnd, name, fault, 1);
        } catch (final UncheckedIOException silence) {
            response = attempt(1, name, fault, 2);
        }
        if (response.statusCode() != 200
                || response.headers().firstValue("X-Amz-Function-Error").isPresent()) {
            return Integer.toString(response.statusCode());
        }
        assertTrue(response.body().contains(name), response.body());
        withCallsAhead.addAndGet(response.body().contains("true") ? 1 : 0);
        return RETURNED;
    }

    private HttpResponse<String> attempt(
            final int at, final String name, final String fault, final int number) {
        final String event =
                "{\"notes\":\"%s\",\"name\":\"%s\",\"fault\":\"%s\"}".formatted(notes, name, fault);
        return Http.invoke(cluster.url(at), "brief", event)
                .header("amz-sdk-invocation-id", name)
                .header("amz-sdk-request", "attempt=" + number + "; max=3")
                .send();
    }
}
