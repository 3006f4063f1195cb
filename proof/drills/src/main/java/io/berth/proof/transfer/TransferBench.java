package io.berth.proof.transfer;

import io.berth.bench.Target;
import io.berth.client.FunctionSettings;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalClusterContext;
import io.berth.proof.harness.FunctionJar;
import io.berth.proof.harness.Harness;
import io.berth.proof.rounds.BenchHarness;
import io.berth.wire.PayloadLimits;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import org.HdrHistogram.Histogram;

/** Measures large payloads on one node and one worker, in alternation with their baselines. */
public final class TransferBench {
    private static final int TRANSFERS = 4;
    private static final int WARM_UP_CALLS = 20_000;
    private static final int LARGE_CALLS = 15;
    private static final long TURN_NS = 3_000_000_000L;

    private TransferBench() {}

    /** Runs the benchmark. Each round has 3 s without transfers and 3 s with transfers. */
    public static List<Target> measure(final BenchHarness harness, final int rounds) {
        final LocalCluster cluster =
                harness.start(
                        new LocalClusterContext()
                                .nodes(1)
                                .workers(1)
                                .workerJvmOption("-XX:TieredStopAtLevel=4"));
        final Consumer<FunctionSettings.Draft> code =
                FunctionJar.asCode(
                        cluster.worker(0).directory().resolve("counting.jar"),
                        CountingHandler.class);
        for (final String name : List.of(TransferLoad.SMALL, TransferLoad.LARGE)) {
            harness.createFunction(
                    Harness.provisioned(TransferLoad.TENANT, name, TRANSFERS + 2).with(code));
        }
        try (TransferLoad load = new TransferLoad(cluster.ingress())) {
            harness.step("one large call at a time");
            load.warmUp(WARM_UP_CALLS);
            final Target throughput = throughput(load, cluster.ingress());
            load.callSmall(TRANSFERS, TURN_NS, new Histogram(3));
            return List.of(throughput, disturbance(harness, load, rounds));
        }
    }

    private static Target throughput(final TransferLoad load, final String ingress) {
        final long[] bareNs = new long[LARGE_CALLS];
        final long[] callNs = new long[LARGE_CALLS];
        try (BareStream bare = new BareStream(ingress)) {
            for (int i = 0; i < 2 * LARGE_CALLS; i++) { // the first half warms up
                bareNs[i % LARGE_CALLS] = bare.send(TransferLoad.BYTES);
                callNs[i % LARGE_CALLS] = load.callLarge();
            }
        }
        Arrays.sort(bareNs);
        Arrays.sort(callNs);
        final double floor = mbPerSecond(bareNs[LARGE_CALLS / 2]);
        final double call = mbPerSecond(callNs[LARGE_CALLS / 2]);
        return new Target(
                "one call of 6 MB to a bare Aeron stream",
                "at least 0.5",
                String.format(
                        Locale.ROOT, "%.2f: medians %.0f and %.0f MB/s", call / floor, call, floor),
                call >= floor / 2);
    }

    private static Target disturbance(
            final BenchHarness harness, final TransferLoad load, final int rounds) {
        final Histogram alone = new Histogram(3);
        final Histogram beside = new Histogram(3);
        harness.rounds(0, rounds)
                .run(
                        "small calls",
                        List.of(0, TRANSFERS),
                        transfers -> {
                            final Histogram latencies = transfers == 0 ? alone : beside;
                            load.callSmall(transfers, TURN_NS, latencies);
                            return latencies;
                        });
        final double ratio = us(beside, 99) / us(alone, 99);
        return new Target(
                "p99 of small calls beside four transfers to that without",
                "at most 2",
                String.format(
                        Locale.ROOT,
                        "%.2f: p99 %.0f and %.0f us, p50 %.0f and %.0f us; transfers at %.1f MB/s",
                        ratio,
                        us(beside, 99),
                        us(alone, 99),
                        us(beside, 50),
                        us(alone, 50),
                        mbPerSecond(load.meanPacedNs())),
                ratio <= 2);
    }

    private static double us(final Histogram latenciesNs, final int percent) {
        return latenciesNs.getValueAtPercentile(percent) / 1e3;
    }

    private static double mbPerSecond(final long ns) {
        return PayloadLimits.WHOLE * 1e3 / ns;
    }
}
