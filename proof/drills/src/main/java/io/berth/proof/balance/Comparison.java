package io.berth.proof.balance;

import io.berth.bench.latency.LatencyPlan;
import io.berth.bench.latency.PairedRatio;
import io.berth.ops.output.Choices;
import io.berth.ops.output.ReportText;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * A measurement of Berth and of a reference, with the target for their ratio.
 *
 * @param against the reference's name: another load balancer, or Berth under other conditions.
 * @param berth the median over the rounds, as is {@code reference}.
 * @param ratio the median of the rounds' ratios, or NaN if a side completed no call in a round.
 * @param interval the ratio with its confidence interval, or null with fewer than five rounds.
 */
public record Comparison(
        Part part,
        String name,
        String unit,
        String against,
        double berth,
        double reference,
        double ratio,
        PairedRatio interval,
        Bound bound) {
    /** The lowest or the highest ratio that meets a target. */
    public record Bound(boolean isLowest, double ratio) {
        static Bound atLeast(final double ratio) {
            return new Bound(true, ratio);
        }

        static Bound atMost(final double ratio) {
            return new Bound(false, ratio);
        }

        public String text() {
            return (isLowest ? "at least " : "at most ") + ReportText.of(ratio);
        }
    }

    /** The arrays have one figure for each round. */
    static Comparison of(
            final Part part,
            final String name,
            final String unit,
            final String against,
            final double[] berth,
            final double[] reference,
            final Bound bound) {
        // Without a completed call a latency is 0, which must not count as fast.
        final boolean isMeasured =
                Arrays.stream(reference).allMatch(figure -> figure > 0)
                        && (bound.isLowest()
                                || Arrays.stream(berth).allMatch(figure -> figure > 0));
        final double[] ratios =
                IntStream.range(0, berth.length)
                        .mapToDouble(i -> berth[i] / reference[i])
                        .toArray();
        return new Comparison(
                part,
                name,
                unit,
                against,
                median(berth),
                median(reference),
                isMeasured ? median(ratios) : Double.NaN,
                isMeasured && ratios.length >= LatencyPlan.LEAST_ROUNDS
                        ? PairedRatio.of(berth, reference)
                        : null,
                bound);
    }

    private static double median(final double[] figures) {
        return PairedRatio.medianOf(Arrays.stream(figures));
    }

    public boolean isMet() {
        return bound.isLowest() ? ratio >= bound.ratio() : ratio <= bound.ratio();
    }

    public String ratioText() {
        return Double.isNaN(ratio) ? "-" : ReportText.decimal(2, ratio);
    }

    /** Returns the JSON object: the keys of other benchmarks' targets, plus the measurements. */
    public Map<String, Object> toMap() {
        final Map<String, Object> map = new LinkedHashMap<>();
        map.put("part", Choices.nameOf(part));
        map.put("name", name);
        map.put("unit", unit);
        map.put("berth", berth);
        map.put("against", against);
        map.put("reference", reference);
        map.put("ratio", Double.isNaN(ratio) ? null : ratio);
        map.put("low", interval == null ? null : interval.low());
        map.put("high", interval == null ? null : interval.high());
        map.put("bound", bound.text());
        map.put("measured", ratioText());
        map.put("met", isMet());
        return map;
    }
}
