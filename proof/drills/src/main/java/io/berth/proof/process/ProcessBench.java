package io.berth.proof.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.bench.latency.RoundRunner.Results;
import io.berth.client.BerthClient;
import io.berth.client.FunctionSettings;
import io.berth.client.InvocationResult;
import io.berth.errors.Failure;
import io.berth.errors.UserError;
import io.berth.manifest.FunctionRuntime;
import io.berth.ops.local.LocalClusterContext;
import io.berth.proof.harness.FunctionJar;
import io.berth.proof.latency.EmptyHandler;
import io.berth.proof.rounds.BenchHarness;
import io.berth.worker.runtime.HostPrograms;
import io.berth.worker.runtime.Interpreter;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/**
 * Measures warm calls and cold starts of sandbox processes, in alternation with their baselines.
 */
public final class ProcessBench extends BenchHarness {
    private static final String TENANT = "bench";
    private static final String IN_WORKER = "in-worker";
    private static final byte[] PAYLOAD = "[\"a small event\"]".getBytes(UTF_8);
    private static final int CALLS_A_TURN = 500;

    /** The time for the previous sandbox to exit, so that it does not slow the measured start. */
    private static final Duration SETTLE = Duration.ofMillis(200);

    private BerthClient client;

    /** A median, its baseline ({@code floor}) and the allowed difference, in milliseconds. */
    public record Row(String what, double ms, String floor, double floorMs, double allowedMs) {
        public double aboveMs() {
            return ms - floorMs;
        }
    }

    public ProcessBench(final Consumer<String> steps) {
        super(steps);
    }

    /** Measures this many cold starts and warm calls, each after as many for warm-up. */
    public List<Row> run(final int starts, final int calls) {
        final Path python = python();
        start(new LocalClusterContext().nodes(1).workers(1));
        setTenant(TENANT, 1_000);
        client = own(BerthClient.connect(cluster().ingress()));
        final FunctionSettings inPython =
                ProcessFunctions.script(
                        cluster(),
                        function("python"),
                        FunctionRuntime.PYTHON,
                        "def handler(event, context):\n    return event\n");
        final List<FunctionSettings> functions =
                new ArrayList<>(
                        List.of(
                                inWorker(),
                                inPython,
                                ProcessFunctions.isolated(
                                        cluster(), function("isolated"), EmptyHandler.class)));
        if (!HostPrograms.onPath("node").isEmpty()) {
            functions.add(
                    ProcessFunctions.script(
                            cluster(),
                            function("node"),
                            FunctionRuntime.NODE,
                            "exports.handler = async (event) => event;"));
        }
        functions.forEach(this::createFunction);
        final List<Row> rows =
                warmCalls(functions.stream().map(FunctionSettings::name).toList(), calls);
        rows.add(coldStarts(inPython, python, starts));
        return rows;
    }

    private static Path python() {
        try {
            return Interpreter.find(FunctionRuntime.PYTHON, HostPrograms.onPath("python3"))
                    .program();
        } catch (final IOException problem) {
            throw new UserError("python3 is needed: " + problem.getMessage());
        }
    }

    private static FunctionSettings function(final String name) {
        return FunctionSettings.defaults(TENANT, name);
    }

    private FunctionSettings inWorker() {
        final Path jar = cluster().directory().resolve("empty.jar");
        return function(IN_WORKER).with(FunctionJar.asCode(jar, EmptyHandler.class));
    }

    private List<Row> warmCalls(final List<String> names, final int calls) {
        final int perTurn = Math.min(calls, CALLS_A_TURN);
        final Results<String, long[]> turns =
                rounds(0, (2 * calls + perTurn - 1) / perTurn)
                        .run(
                                "warm calls",
                                names,
                                name ->
                                        LongStream.generate(() -> call(name))
                                                .limit(perTurn)
                                                .toArray());
        final long[][] ns =
                names.stream()
                        .map(
                                name ->
                                        turns.of(name).stream()
                                                .flatMapToLong(Arrays::stream)
                                                .toArray())
                        .toArray(long[][]::new);
        final List<Row> rows = new ArrayList<>();
        for (int f = 1; f < names.size(); f++) {
            rows.add(
                    new Row(
                            "warm call, " + names.get(f),
                            medianMs(ns[f]),
                            "a handler in the worker",
                            medianMs(ns[0]),
                            0.25));
        }
        return rows;
    }

    /** Measures the first call of new functions whose code the worker has already cached. */
    private Row coldStarts(final FunctionSettings like, final Path python, final int starts) {
        final long[] coldNs = new long[2 * starts];
        final long[] floorNs = new long[2 * starts];
        for (int i = 0; i < coldNs.length; i++) {
            step("cold starts: %d of %d", i, coldNs.length);
            final String name = "cold-" + i;
            createFunction(like.with(s -> s.name = name));
            pass(SETTLE);
            floorNs[i] = importByItself(python);
            coldNs[i] = call(name);
            operator().deleteFunction(TENANT, name);
        }
        return new Row(
                "cold start, python",
                medianMs(coldNs),
                "python3 imports the handler",
                medianMs(floorNs),
                35);
    }

    private long importByItself(final Path python) {
        final long fromNs = System.nanoTime();
        try {
            final Process process =
                    new ProcessBuilder(python.toString(), "-Bsuc", "import app; print()")
                            .directory(cluster().directory().toFile())
                            .start();
            final boolean hasImported = process.getInputStream().read() >= 0;
            final long tookNs = System.nanoTime() - fromNs;
            process.onExit().join();
            if (!hasImported) {
                throw new Failure(python + " did not import the handler");
            }
            return tookNs;
        } catch (final IOException problem) {
            throw new Failure(python + ": " + problem.getMessage(), problem);
        }
    }

    private long call(final String name) {
        final String function = TENANT + "/" + name;
        final long fromNs = System.nanoTime();
        final InvocationResult result = client.invoke(function, PAYLOAD).join();
        final long tookNs = System.nanoTime() - fromNs;
        if (!result.isOk() || !Arrays.equals(PAYLOAD, result.orThrow())) {
            throw new Failure(function + ": " + result);
        }
        return tookNs;
    }

    /** Returns the median of the array's second half. The first half is warm-up. */
    private static double medianMs(final long[] ns) {
        Arrays.sort(ns, ns.length / 2, ns.length);
        return ns[ns.length * 3 / 4] / 1e6;
    }
}
