package io.berth.proof.load;

import java.util.LinkedHashMap;
import java.util.Map;
import org.HdrHistogram.Histogram;

/** A histogram of nanoseconds, and how reports show it: p50, p99, p999 and max in microseconds. */
public final class LatencySummary {
    private static final long LOWEST_NS = 1_000;
    private static final long HIGHEST_NS = 3_600_000_000_000L;
    private static final double NS_PER_US = 1_000.0;

    private final Histogram histogram = new Histogram(LOWEST_NS, HIGHEST_NS, 3);

    /** Records a latency, clamped to between 0 and one hour. */
    public void record(final long latencyNs) {
        histogram.recordValue(Math.min(HIGHEST_NS, Math.max(0, latencyNs)));
    }

    public long count() {
        return histogram.getTotalCount();
    }

    /** Returns a percentile in microseconds, or 0 if nothing was recorded. */
    public long percentileUs(final double percent) {
        return count() == 0 ? 0 : Math.round(histogram.getValueAtPercentile(percent) / NS_PER_US);
    }

    /** Largest latency in microseconds; 0 when there is none. */
    public long maxUs() {
        return count() == 0 ? 0 : Math.round(histogram.getMaxValue() / NS_PER_US);
    }

    /** {@code p50, p99, p999, max}, in microseconds. */
    public Map<String, Long> toMap() {
        final Map<String, Long> map = new LinkedHashMap<>();
        map.put("p50", percentileUs(50));
        map.put("p99", percentileUs(99));
        map.put("p999", percentileUs(99.9));
        map.put("max", maxUs());
        return map;
    }

    /** Formats the latencies as "p50 / p99 / p99.9 / max" in milliseconds. */
    public String toText() {
        return String.format(
                java.util.Locale.ROOT,
                "%.2f / %.2f / %.2f / %.2f ms",
                percentileUs(50) / 1e3,
                percentileUs(99) / 1e3,
                percentileUs(99.9) / 1e3,
                maxUs() / 1e3);
    }

    /** The distribution in the text form of HdrHistogram, in microseconds. */
    public void writeTo(final java.io.PrintStream out) {
        histogram.outputPercentileDistribution(out, NS_PER_US);
    }
}
