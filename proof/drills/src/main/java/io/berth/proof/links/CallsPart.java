package io.berth.proof.links;

import io.berth.bench.latency.LatencyPlan;
import io.berth.bench.latency.RoundRunner.Measurement;
import io.berth.bench.latency.RoundRunner.Results;
import io.berth.bench.latency.ThreadTimes;
import io.berth.client.FunctionSettings;
import io.berth.errors.Failure;
import io.berth.manifest.FunctionRuntime;
import io.berth.ops.local.ClusterStarter;
import io.berth.ops.local.LocalCluster;
import io.berth.proof.balance.CostBench;
import io.berth.proof.balance.CostBench.Sample;
import io.berth.proof.balance.OpenLoopCallers;
import io.berth.proof.front.HttpCaller;
import io.berth.proof.front.Turn;
import io.berth.proof.front.Wrk;
import io.berth.proof.harness.Harness;
import io.berth.proof.load.EchoScript;
import io.berth.proof.partition.NetworkNamespaces;
import io.berth.proof.process.ProcessFunctions;
import java.io.IOException;
import java.net.URI;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Compares warm HTTP calls of a Node function whose worker is on another host than the front end.
 */
public final class CallsPart extends LinksBench {
    private static final String FUNCTION = "echo";
    private static final String CPU = ": CPU us of front end and worker";
    private static final int CALLERS = 64;
    private static final int LARGE_BYTES = 100_000;
    private static final int LARGE_RATE = 60;
    private static final int LARGE_CALLERS = 8;
    private static final int CONNECTIONS = 10;
    private static final int WORKER_MEMORY_MB = 8_192;
    private static final Bound CPU_BOUND = Bound.atMost(1.1);

    private final Turns turns;
    private final Map<Transport, LocalCluster> clusters = new EnumMap<>(Transport.class);

    public CallsPart(final Turns turns, final Consumer<String> steps) {
        super(steps);
        this.turns = turns;
    }

    @Override
    void measure() throws IOException {
        final NetworkNamespaces network =
                own(
                        NetworkNamespaces.createAfterCleanUp(
                                Transport.BOTH.stream()
                                        .map(transport -> transport + "-worker-0")
                                        .toList(),
                                this::step));
        Transport.BOTH.forEach(transport -> start(transport, network));

        // Nothing is discarded at the fixed rates, because users pay for the compilers too.
        final int firstRounds = Math.max(LatencyPlan.LEAST_ROUNDS, turns.inWarmUp());
        final String low = LOW_RATE + " calls/s";
        compareSmall(
                "first %d s at %s".formatted(firstRounds * turns.seconds(), low),
                0,
                firstRounds,
                offer(LOW_RATE, Long.BYTES));
        compareSmall(low, 0, turns.rounds(), offer(LOW_RATE, Long.BYTES));
        compareLargeAtFixedRate();

        final int warmUps = Math.max(1, turns.inWarmUp() / 4);
        final String busy = CALLERS + " callers";
        compare(
                busy + ": calls/s",
                compareSmall(busy, warmUps, turns.rounds(), callers(CALLERS, Long.BYTES)),
                sample -> sample.turn().callsPerSecond(),
                Bound.NONE);
        compareLargeThroughput(warmUps);
    }

    private void start(final Transport transport, final NetworkNamespaces network) {
        final Harness harness = newHarness(transport);
        final LocalCluster cluster =
                harness.start(
                        harness.newCluster()
                                .records(false)
                                .workers(1)
                                .frontEnds(1)
                                .workerMemoryMb(WORKER_MEMORY_MB)
                                .places(network.placesOf(transport + "-")),
                        ClusterStarter.WARM_UP);
        clusters.put(transport, cluster);
        harness.createFunction(
                ProcessFunctions.script(
                        cluster,
                        FunctionSettings.defaults(TENANT, FUNCTION),
                        FunctionRuntime.NODE,
                        EchoScript.NODE.source()));
        // The cold start is not measured.
        try (HttpCaller caller = new HttpCaller(urlOf(cluster))) {
            caller.call();
        }
    }

    private static URI urlOf(final LocalCluster cluster) {
        return HttpCaller.invocations(cluster.frontEnds().url(0), FUNCTION);
    }

    private Results<Transport, Sample> compareSmall(
            final String name,
            final int warmUps,
            final int rounds,
            final Measurement<URI, Turn, IOException> load)
            throws IOException {
        final Results<Transport, Sample> results = inTurns(name, warmUps, rounds, load);
        compareCpu(name, results, CPU_BOUND);
        compare(name + ": p50 ms", results, sample -> sample.turn().p50Ms(), Bound.NONE);
        return results;
    }

    private void compareLargeAtFixedRate() throws IOException {
        final String name = "100 kB at " + LARGE_RATE + " calls/s";
        final Results<Transport, Sample> results =
                inTurns(name, 0, turns.rounds(), offer(LARGE_RATE, LARGE_BYTES));
        compare(name + ": p50 ms", results, sample -> sample.turn().p50Ms(), Bound.atMost(1));
        compareCpu(name, results, Bound.NONE);
    }

    private void compareLargeThroughput(final int warmUps) throws IOException {
        final String name = "100 kB, " + LARGE_CALLERS + " callers";
        final Results<Transport, Sample> results =
                inTurns(name, warmUps, turns.rounds(), callers(LARGE_CALLERS, LARGE_BYTES));
        compare(
                name + ": calls/s",
                results,
                sample -> sample.turn().callsPerSecond(),
                Bound.atLeast(1));
        compareCpu(name, results, Bound.NONE);
    }

    private void compareCpu(
            final String name, final Results<Transport, Sample> results, final Bound bound) {
        compare(name + CPU, results, CallsPart::cpuUs, bound);
        // A median hides the few turns in which the compilers work.
        add(
                name + CPU + ", ratio of the means",
                String.format(
                        Locale.ROOT,
                        "%.2f",
                        totalCpuUs(results.of(Transport.LINKS))
                                / totalCpuUs(results.of(Transport.UDP))));
    }

    private static double totalCpuUs(final List<Sample> samples) {
        return samples.stream().mapToDouble(CallsPart::cpuUs).sum();
    }

    private static double cpuUs(final Sample sample) {
        return sample.cpuUs("front-end", "worker");
    }

    private Measurement<URI, Turn, IOException> offer(final int rate, final int bytes) {
        return url ->
                new OpenLoopCallers(this, CONNECTIONS, bytes)
                        .offer(url, List.of(FUNCTION), rate, turns.seconds(), () -> {});
    }

    private Measurement<URI, Turn, IOException> callers(final int count, final int bytes)
            throws IOException {
        final Wrk wrk = own(new Wrk(newScratchDirectory(), EchoScript.payload(0, 0, bytes)));
        return url -> wrk.run(url, count, turns.seconds());
    }

    private Results<Transport, Sample> inTurns(
            final String name,
            final int warmUps,
            final int rounds,
            final Measurement<URI, Turn, IOException> load)
            throws IOException {
        return rounds(warmUps, rounds)
                .run(name, Transport.BOTH, transport -> sample(name, transport, load));
    }

    private Sample sample(
            final String name,
            final Transport transport,
            final Measurement<URI, Turn, IOException> load)
            throws IOException {
        final LocalCluster cluster = clusters.get(transport);
        final ThreadTimes before = CostBench.timesOf(cluster);
        final Turn turn = load.of(urlOf(cluster));
        if (turn.failed() > 0) {
            throw new Failure(
                    "%s, %s: %d calls failed in one turn"
                            .formatted(name, transport, turn.failed()));
        }
        return new Sample(
                turn,
                CostBench.timesOf(cluster)
                        .since(before, Math.max(1, turn.callsPerSecond() * turns.seconds())));
    }
}
