package io.berth.system;

import static io.berth.testing.Berth.BERTH;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.berth.client.BerthClient;
import io.berth.client.InvocationFuture;
import io.berth.client.InvocationResult;
import io.berth.client.InvokeOptions;
import io.berth.client.protocol.EndReason;
import io.berth.concurrent.Await;
import io.berth.config.ProcessProperties;
import io.berth.isolation.IsolationSettings;
import io.berth.isolation.Launchers;
import io.berth.isolation.Protection;
import io.berth.ops.local.LocalCluster;
import io.berth.testing.Berth;
import io.berth.testing.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What a function does ends only itself, on a cluster with one worker. A neighbour is called all
 * the while.
 */
@Tag("long")
@Timeout(600)
class UnrulyFunctionsTest {
    private static final Path CODE = Path.of("src/test/resources/functions/unruly");
    private static final Duration LIMIT = Duration.ofSeconds(600);
    private static final AtomicInteger FUNCTIONS = new AtomicInteger();

    @TempDir private static Path directory;
    private static Berth berth;
    private static LocalCluster cluster;
    private static BerthClient client;
    private static String neighbour;
    private static String neighboursProcess;

    @BeforeAll
    static void start() throws IOException {
        Program.require("python3");
        for (final Protection protection : Launchers.examine(IsolationSettings.defaults())) {
            assumeTrue(protection.isComplete(), protection.found());
        }
        berth = BERTH.with("--dir", directory);
        berth.ok("cluster start --nodes 1 --workers 1 --worker-memory 32768 --event-members 0");
        cluster = LocalCluster.open(directory);
        client = BerthClient.connect(cluster.ingress());
        neighbour = create(128, 60);

        neighboursProcess = processOf(neighbour);
    }

    @AfterAll
    static void stop() {
        try (BerthClient closing = client;
                LocalCluster opened = cluster) {
            BERTH.run("cluster stop --dir", directory);
        }
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "exit,128,exit status 7",
        "die,128,signal: killed\"",
        "memory,128,Runtime.OutOfMemory",
        "disk,128,No space left on device",
        "fork,1024,Resource temporarily unavailable"
    })
    void shouldFailWithTheTrueReason(final String way, final int memoryMb, final String reason) {
        final String function = create(memoryMb, 120);

        assertFails(function, way, reason);

        processOf(function);
        berth.ok("functions delete " + function);
        await(() -> children().isEmpty());
    }

    @ParameterizedTest(name = "{0}")
    @ValueSource(strings = {"print", "ignore", "spin"})
    void shouldEndWithAllItsProcessesAtItsTimeLimit(final String way) {
        final String function = create(256, 3);
        final String first = processOf(function);

        final InvocationResult result = besideNeighbour(function, way);

        assertEquals(EndReason.TIMED_OUT, result.reason(), result::text);
        assertEquals(List.of(), children());
        assertNotEquals(first, processOf(function));
    }

    @Test
    void shouldReachTheFrontEndButNoOtherPortOfTheCluster() {
        final String function = create(128, 60);
        final IsolationSettings settings =
                IsolationSettings.of(ProcessProperties.load(workerFile()));

        besideNeighbour(
                        function,
                        "call tcp "
                                + settings.endpoints()
                                        .byVariable()
                                        .get("AWS_ENDPOINT_URL")
                                        .getPort())
                .orThrow();
        for (final int port : List.of(settings.nodes().get(0).getPort(), settings.workerPort())) {
            assertFails(function, "call tcp " + port, "ConnectionRefusedError");
            assertFails(function, "call udp " + port, "ConnectionRefusedError");
        }
        assertFails(function, "call tcp " + (settings.workerPort() + 1), "ConnectionRefusedError");
    }

    @Test
    void shouldHoldTwoHundredSandboxes() {
        final String function = create(128, 600);
        final List<InvocationFuture> calls = new ArrayList<>();
        // In steps, so that no start is late on a busy machine.
        while (calls.size() < 200) {
            Stream.generate(() -> call(function, "hold")).limit(5).forEach(calls::add);
            await(
                    () -> {
                        calls.forEach(
                                call -> assertFalse(call.isDone(), () -> call.join().toString()));
                        return children().size() == calls.size();
                    });
            assertEquals(neighboursProcess, processOf(neighbour));
        }
        children().forEach(ProcessHandle::destroyForcibly);

        assertEquals(
                200,
                calls.stream()
                        .map(call -> new String(call.join().orThrow(), UTF_8))
                        .distinct()
                        .count());
        berth.ok("functions delete " + function);
    }

    @Test
    void shouldLetDoctorCheckTheWorker() {
        final String said = BERTH.ok("doctor --config", workerFile());

        assertTrue(
                said.matches(
                        "(?s).*\nok +isolation +(bubblewrap|runc).*\nok +runtime python +/.*\nworker: .*"),
                said);
    }

    private static Path workerFile() {
        return cluster.worker(0).directory().resolve("worker.properties");
    }

    private static String create(final int memoryMb, final int seconds) {
        final String name = "f" + FUNCTIONS.incrementAndGet();
        berth.ok(
                "functions create %s --runtime python --code %s --handler unruly.handler --memory %s --timeout %ss"
                        .formatted(name, CODE, memoryMb, seconds));
        return name;
    }

    private static InvocationFuture call(final String function, final String way) {
        return client.invoke(
                "default/" + function,
                ("\"" + way + "\"").getBytes(UTF_8),
                InvokeOptions.defaults().withDeadline(LIMIT));
    }

    private static String processOf(final String function) {
        return new String(call(function, "behave").join().orThrow(), UTF_8);
    }

    private static InvocationResult besideNeighbour(final String function, final String way) {
        final InvocationFuture unruly = call(function, way);
        assertTrue(
                Await.until(
                        LIMIT,
                        () -> {
                            final boolean over = unruly.isDone();
                            assertEquals(neighboursProcess, processOf(neighbour));
                            return over;
                        }));
        return unruly.join();
    }

    private static void assertFails(final String function, final String way, final String reason) {
        final InvocationResult result = besideNeighbour(function, way);
        assertEquals(EndReason.FUNCTION_ERROR, result.reason(), way + ": " + result);
        assertTrue(result.text().contains(reason), result.text());
    }

    private static void await(final BooleanSupplier condition) {
        assertTrue(
                Await.until(LIMIT, Duration.ofMillis(100), condition),
                () -> children().size() + " children");
    }

    /** The processes that functions have started, not the sleep of the worker's trial spare. */
    private static List<ProcessHandle> children() {
        return ProcessHandle.of(cluster.worker(0).identity().orElseThrow().pid())
                .orElseThrow()
                .descendants()
                .filter(process -> process.info().commandLine().orElse("").endsWith("/sleep 600"))
                .toList();
    }
}
