package io.berth.proof.simulate;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;

/**
 * Measures slowdowns and the use of the CPUs, from the end of the warm-up to the end of the trace.
 */
final class SlowdownMeter {
    /** A shorter run counts as this long, since the trace has runs of 0 ms. */
    private static final long SHORTEST_RUN_NS = 1_000_000L;

    private static final double PARTS = 1000;
    private static final int DIGITS = 3;

    private final Timeline time;
    private final long fromNs;
    private final long toNs;
    private final List<SharedCpus> cpus;
    private final List<Histogram> byClient;
    private final Histogram ofRuns = new Histogram(DIGITS);
    private double[] usedBeforeNs;
    private double[] usedNs;
    private long results;

    SlowdownMeter(
            final Timeline time,
            final long fromNs,
            final long toNs,
            final List<SharedCpus> cpus,
            final int clients) {
        this.time = time;
        this.fromNs = fromNs;
        this.toNs = toNs;
        this.cpus = cpus;
        byClient =
                Stream.generate(() -> new Histogram(DIGITS)).limit(Math.max(1, clients)).toList();
        time.at(fromNs, () -> usedBeforeNs = usedSoFarNs());
        time.at(toNs, () -> usedNs = usedSoFarNs());
    }

    private double[] usedSoFarNs() {
        return cpus.stream().mapToDouble(SharedCpus::usedNs).toArray();
    }

    /** Whether the end of the trace has passed. */
    boolean isOver() {
        return usedNs != null;
    }

    /** Records a completed call that spent {@code ranNs} on its worker. */
    void completed(final Call call, final long ranNs) {
        if (call.arrivedNs() >= fromNs) {
            byClient.get(call.client())
                    .recordValue(slowdown(call, time.nowNs() - call.arrivedNs()));
            ofRuns.recordValue(slowdown(call, ranNs));
        }
        if (time.nowNs() >= fromNs && time.nowNs() < toNs) {
            results++;
        }
    }

    private static long slowdown(final Call call, final long tookNs) {
        final double lostNs = Math.max(0, tookNs - call.runNs());
        return Math.round(PARTS * (1 + lostNs / Math.max(SHORTEST_RUN_NS, call.runNs())));
    }

    LoadResult result() {
        final Histogram all = new Histogram(DIGITS);
        byClient.forEach(all::add);
        final double spanNs = toNs - fromNs;
        final List<Double> useByWorker =
                IntStream.range(0, cpus.size())
                        .mapToObj(
                                i -> (usedNs[i] - usedBeforeNs[i]) / spanNs / cpus.get(i).available)
                        .toList();
        double used = 0;
        double capacity = 0;
        for (int i = 0; i < cpus.size(); i++) {
            final double ofWorker = cpus.get(i).available * cpus.get(i).speed;
            capacity += ofWorker;
            used += ofWorker * useByWorker.get(i);
        }
        return new LoadResult(
                percentiles(all),
                percentiles(ofRuns),
                byClient.stream().map(SlowdownMeter::percentiles).toList(),
                results / spanNs * 1e9,
                used / capacity,
                useByWorker);
    }

    private static LoadResult.Slowdown percentiles(final Histogram slowdowns) {
        return new LoadResult.Slowdown(
                slowdowns.getTotalCount(),
                slowdowns.getValueAtPercentile(50) / PARTS,
                slowdowns.getValueAtPercentile(99) / PARTS);
    }
}
