package io.berth.ops.top;

import io.berth.placement.view.ClusterOverview;
import io.berth.placement.view.ClusterOverview.FunctionUse;
import io.berth.placement.view.ClusterOverview.Latency;
import io.berth.text.PlainText;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/** Computes rates and latencies from two overviews by the same leader. */
final class Rates {
    /** One function's rates per second. {@code runNs} is the mean run time, or -1 if none ran. */
    record OfFunction(FunctionUse now, double runs, long runNs, double cold, double refused) {
        String name() {
            return now.tenant() + "/" + now.name();
        }
    }

    private final ClusterOverview before;
    private final ClusterOverview now;

    Rates(final ClusterOverview before, final ClusterOverview now) {
        this.before = before;
        this.now = now;
    }

    private long spanNs() {
        return now.clusterTimeNs() - before.clusterTimeNs();
    }

    private double perSecond(final long growth) {
        return spanNs() <= 0 ? 0 : Math.max(0, growth) * 1e9 / spanNs();
    }

    /** Returns the rate per second of each count that has grown. */
    Map<String, Double> of(final Function<ClusterOverview, Map<String, Long>> counts) {
        final Map<String, Double> rates = new TreeMap<>();
        counts.apply(now)
                .forEach(
                        (key, count) ->
                                rates.put(
                                        key,
                                        perSecond(
                                                count
                                                        - counts.apply(before)
                                                                .getOrDefault(key, 0L))));
        rates.values().removeIf(rate -> rate == 0);
        return rates;
    }

    /** Returns the bound of the histogram bucket that contains this quantile (0 to 1). */
    String percentile(final Function<ClusterOverview, Latency> latency, final double share) {
        final long[] counts = new long[Latency.BUCKETS];
        Arrays.setAll(
                counts, i -> latency.apply(now).counts()[i] - latency.apply(before).counts()[i]);
        double left = Arrays.stream(counts).sum() * share;
        if (left <= 0) {
            return "-";
        }
        for (int bucket = 0; bucket < counts.length - 1; bucket++) {
            left -= counts[bucket];
            if (left <= 0) {
                return "under " + PlainText.duration(Latency.boundNs(bucket));
            }
        }
        return "over " + PlainText.duration(Latency.boundNs(counts.length - 2));
    }

    /** Returns each function's rates, the busiest first. */
    List<OfFunction> functions() {
        final Map<List<String>, FunctionUse> former = new HashMap<>();
        before.functions().forEach(one -> former.put(List.of(one.tenant(), one.name()), one));
        final List<OfFunction> all = new ArrayList<>();
        for (final FunctionUse one : now.functions()) {
            final FunctionUse was = former.get(List.of(one.tenant(), one.name()));
            final long runs = growth(was, one, FunctionUse::runs);
            all.add(
                    new OfFunction(
                            one,
                            perSecond(runs),
                            runs > 0 ? growth(was, one, FunctionUse::runNs) / runs : -1,
                            perSecond(growth(was, one, FunctionUse::cold)),
                            perSecond(growth(was, one, FunctionUse::refused))));
        }
        all.sort(
                Comparator.<OfFunction>comparingDouble(
                                one ->
                                        -(one.runs
                                                + one.refused
                                                + one.now.queued()
                                                + one.now.inFlight()))
                        .thenComparing(OfFunction::name));
        return all;
    }

    private static long growth(
            final FunctionUse was, final FunctionUse is, final ToLongFunction<FunctionUse> count) {
        return count.applyAsLong(is) - (was == null ? 0 : count.applyAsLong(was));
    }
}
