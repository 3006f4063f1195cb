package io.berth.bench.latency;

import io.berth.bench.Target;
import java.util.Locale;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/**
 * The ratio of two quantities measured in the same rounds: the median of the per-round ratios, with
 * a confidence interval of at least 90 %.
 *
 * <p>The interval is that of the sign test: from the k-th lowest to the k-th highest ratio, with
 * the largest k for which P(Binomial(n, 0.5) &lt; k) is at most 5 % (W. J. Conover, Practical
 * Nonparametric Statistics, "Confidence interval for a quantile"). It is exact, and assumes only
 * that the rounds are independent.
 */
public record PairedRatio(double median, double low, double high) {
    /** A description of the statistical method, for reports. */
    public static final String METHOD =
            "median of the rounds' ratios, 90 % interval of the sign test (order statistics)";

    private static final double TAIL = 0.05;

    /** Divides two per-round series of at least {@value LatencyPlan#LEAST_ROUNDS} values. */
    public static PairedRatio of(final double[] of, final double[] to) {
        if (of.length != to.length || of.length < LatencyPlan.LEAST_ROUNDS) {
            throw new IllegalArgumentException(of.length + " and " + to.length + " rounds");
        }
        return of(IntStream.range(0, of.length).mapToDouble(i -> of[i] / to[i]));
    }

    /** Returns the median and interval of one value per round, which need not be a ratio. */
    public static PairedRatio of(final DoubleStream rounds) {
        final double[] ratios = rounds.sorted().toArray();
        final int rank = rank(ratios.length);
        return new PairedRatio(median(ratios), ratios[rank - 1], ratios[ratios.length - rank]);
    }

    public static PairedRatio of(final double[] rounds) {
        return of(DoubleStream.of(rounds));
    }

    /** Formats the median with its confidence interval. */
    public String text() {
        return String.format(Locale.ROOT, "%.2f (%.2f to %.2f)", median, low, high);
    }

    /** Returns a row that only reports this figure, without a bound. */
    public Target unbounded(final String name) {
        return new Target(name, "-", text(), true);
    }

    /** Returns a target that is met if the median is at most {@code bound}. */
    public Target atMost(final double bound, final String name) {
        return new Target(
                name, String.format(Locale.ROOT, "at most %.2f", bound), text(), median <= bound);
    }

    /** Returns a target that is met if the median is at least {@code bound}. */
    public Target atLeast(final double bound, final String name) {
        return new Target(
                name, String.format(Locale.ROOT, "at least %.2f", bound), text(), median >= bound);
    }

    /** Returns the median of at least one value. */
    public static double medianOf(final DoubleStream values) {
        return median(values.sorted().toArray());
    }

    private static double median(final double[] sorted) {
        final int middle = sorted.length / 2;
        return sorted.length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
    }

    /** Returns the largest k for which P(Binomial(n, 0.5) is below k) is at most 5 %, or 0. */
    static int rank(final int n) {
        double probability = Math.pow(0.5, n);
        double sum = probability;
        int rank = 0;
        while (sum <= TAIL) {
            rank++;
            probability *= (double) (n - rank + 1) / rank;
            sum += probability;
        }
        return rank;
    }
}
