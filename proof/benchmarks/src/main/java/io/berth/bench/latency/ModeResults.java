package io.berth.bench.latency;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;

/** The results of all turns (measured runs) of one subject in one load mode. */
public final class ModeResults {
    private static final double NS_PER_US = 1_000;
    private static final long NS_PER_MS = 1_000_000;

    private final String subject;
    private final Load load;
    private final List<TurnSample> turns = new ArrayList<>();
    private final List<Interval> intervals = new ArrayList<>();
    private final Histogram latencyNs = LoadResult.newHistogram();
    private final Histogram latenessNs = LoadResult.newHistogram();
    private final List<Map<String, ThreadTimes.Cost>> costs = new ArrayList<>();
    private long finished;
    private long elapsedNs;

    /** One turn's latencies, compressed, because a histogram takes a quarter of a megabyte. */
    private record Interval(long startMs, long endMs, String latencies) {}

    ModeResults(final String subject, final Load load) {
        this.subject = subject;
        this.load = load;
    }

    /** Adds the result of a turn that started at {@code startMs}, in epoch milliseconds. */
    void add(final LoadResult result, final long startMs) {
        turns.add(TurnSample.of(result));
        latencyNs.add(result.latencyNs());
        latenessNs.add(result.latenessNs());
        finished += result.finishedInTime();
        elapsedNs += result.elapsedNs();
        intervals.add(
                new Interval(
                        startMs,
                        startMs + result.elapsedNs() / NS_PER_MS,
                        LoadResult.encode(result.latencyNs())));
    }

    void addCosts(final Map<String, ThreadTimes.Cost> ofTurn) {
        costs.add(ofTurn);
    }

    /** Returns the median cost of an operation for each process. */
    public Map<String, ThreadTimes.Cost> costs() {
        return ThreadTimes.medians(costs);
    }

    public String subject() {
        return subject;
    }

    public Load load() {
        return load;
    }

    /** Returns the mode's label, such as "closed", "open-5000" or "window". */
    public String label() {
        return load.mode().label() + (load.ratePerS() == 0 ? "" : "-" + load.ratePerS());
    }

    /** Returns the combined latencies of all turns. */
    public Histogram latencyNs() {
        return latencyNs;
    }

    /** Returns the load generator's own sending delays in all turns; empty unless open-loop. */
    public Histogram latenessNs() {
        return latenessNs;
    }

    /** Returns a latency histogram per turn, with timestamps and the mode as its tag. */
    public Stream<Histogram> intervals() {
        return intervals.stream().map(this::histogram);
    }

    private Histogram histogram(final Interval interval) {
        final Histogram histogram = LoadResult.decode(interval.latencies);
        histogram.setStartTimeStamp(interval.startMs);
        histogram.setEndTimeStamp(interval.endMs);
        histogram.setTag(label());
        return histogram;
    }

    /** Returns the finished operations per second over all turns. */
    public double throughputPerS() {
        return finished * 1e9 / elapsedNs;
    }

    /** Returns the largest fraction of due operations that any turn failed to send. */
    public double unsentShare() {
        return turns.stream().mapToDouble(TurnSample::unsentShare).max().orElse(0);
    }

    /** Returns a latency percentile over all turns, in microseconds. */
    public double us(final double percentile) {
        return latencyNs.getValueAtPercentile(percentile) / NS_PER_US;
    }

    public double maxUs() {
        return latencyNs.getMaxValue() / NS_PER_US;
    }

    int turns() {
        return turns.size();
    }

    double[] p50s() {
        return values(TurnSample::p50Ns);
    }

    double[] p99s() {
        return values(TurnSample::p99Ns);
    }

    double[] throughputs() {
        return values(TurnSample::throughputPerS);
    }

    private double[] values(final ToDoubleFunction<TurnSample> of) {
        return turns.stream().mapToDouble(of).toArray();
    }

    /** One turn's summary. {@code unsentShare} is the fraction of due operations never sent. */
    private record TurnSample(
            double p50Ns, double p99Ns, double throughputPerS, double unsentShare) {
        static TurnSample of(final LoadResult result) {
            final long due = result.sent() + result.unsent();
            return new TurnSample(
                    result.latencyNs().getValueAtPercentile(50),
                    result.latencyNs().getValueAtPercentile(99),
                    result.throughputPerS(),
                    due == 0 ? 0 : (double) result.unsent() / due);
        }
    }
}
