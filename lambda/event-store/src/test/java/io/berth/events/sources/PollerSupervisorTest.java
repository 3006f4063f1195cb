package io.berth.events.sources;

import io.berth.events.Broker;
import io.berth.events.Mapping;
import io.berth.events.Outcome;
import io.berth.events.Target;
import io.berth.events.state.Command;
import io.berth.events.state.RunResult;
import io.berth.requests.FunctionCapacity;
import io.berth.testing.Eventually;
import io.berth.testing.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs real poller processes, with a small heap. */
@Tag("long")
@Tag("concurrent")
class PollerSupervisorTest implements BatchTarget {
    private static final Mapping HEALTHY = mapping("healthy");

    @TempDir private Path directory;
    private final List<String> log = new CopyOnWriteArrayList<>();
    private final AtomicLong calls = new AtomicLong();
    private FakeQueueServer server;
    private PollerSupervisor supervisor;

    @BeforeEach
    void start() throws IOException {
        server = new FakeQueueServer();
        supervisor =
                new PollerSupervisor(new PollerJvm(directory, 160 << 20, 10_000), this, log::add);
        assign(HEALTHY);
        awaitMoreCalls();
    }

    @AfterEach
    void stop() {
        try {
            supervisor.close();
            await(() -> processes().isEmpty() && directory.toFile().list().length == 0);
        } finally {
            processes().forEach(ProcessHandle::destroyForcibly);
            server.close();
        }
    }

    @Test
    void shouldQuarantineAMappingThatFillsTheHeapUntilItIsRemoved() {
        final Mapping flooded = mapping("floods");

        assign(HEALTHY, flooded);

        await(() -> supervisor.describe(flooded).problem().equals(ReadMemory.PROBLEM));
        awaitMoreCalls();
        await(() -> supervisor.describe(HEALTHY).result().equals("OK") && processes().size() == 2);
        assign(HEALTHY);
        await(() -> processes().size() == 1);
        awaitMoreCalls();
    }

    @ParameterizedTest
    @CsvSource({"KILL, exited with code 137", "STOP, stopped responding"})
    void shouldReplaceAProcessThatDiesOrStalls(final String signal, final String cause)
            throws Exception {
        Program.of("sh -c", "kill -" + signal + ' ' + processes().get(0).pid()).ok();

        await(() -> log.contains("warning: a poller process " + cause));
        awaitMoreCalls();
    }

    private void assign(final Mapping... mappings) {
        supervisor.update(List.of(mappings), List.of(server.broker()), false, 80);
    }

    private static Mapping mapping(final String queue) {
        return PlayedTarget.mappingOf(
                Target.of("shop", queue),
                Mapping.Source.ofQueue("arn:aws:sqs:us-east-1:000000000000:" + queue),
                Mapping.Batching.of(Broker.Kind.SQS));
    }

    private List<ProcessHandle> processes() {
        return ProcessHandle.current()
                .children()
                .filter(
                        child ->
                                child.info()
                                        .commandLine()
                                        .orElse("")
                                        .contains(directory.toString()))
                .toList();
    }

    private void awaitMoreCalls() {
        final long before = calls.get();
        await(() -> calls.get() > before + 2);
    }

    @Override
    public FunctionCapacity capacity(final Target target) {
        return null;
    }

    @Override
    public CompletableFuture<Boolean> stopsLoops(final Target target) {
        return CompletableFuture.completedFuture(true);
    }

    @Override
    public CompletableFuture<RunResult> run(
            final Target target, final byte[] payload, final String traceId) {
        calls.incrementAndGet();
        return CompletableFuture.completedFuture(RunResult.of(RunResult.Kind.SUCCESS, ""));
    }

    @Override
    public CompletableFuture<Outcome> keep(final Command.KeepFailed record) {
        return CompletableFuture.completedFuture(Outcome.OK);
    }

    private void await(final BooleanSupplier condition) {
        Eventually.await(Duration.ofSeconds(90), () -> log, condition);
    }
}
