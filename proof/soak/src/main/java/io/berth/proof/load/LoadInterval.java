package io.berth.proof.load;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Statistics of the calls that finished in one interval. Latencies count from the intended start.
 *
 * @param fromS the interval's start, in seconds after the start of the measurement.
 * @param cold placed calls that waited for a sandbox to start.
 * @param rejected calls that certainly did not run.
 * @param lost calls with an unknown outcome or a lost worker.
 * @param p50Us the median latency of completed calls; p99Us and maxUs cover the same calls.
 * @param placementP99Us the 99th percentile of the time until placement.
 */
public record LoadInterval(
        double fromS,
        double lengthS,
        int sent,
        int completed,
        int cold,
        int placed,
        int rejected,
        int lost,
        long p50Us,
        long p99Us,
        long maxUs,
        long placementP99Us,
        long elections) {
    private static final double HUNDRED = 100;

    public double completedPerS() {
        return lengthS <= 0 ? 0 : completed / lengthS;
    }

    public double sentPerS() {
        return lengthS <= 0 ? 0 : sent / lengthS;
    }

    /** Share of the placed calls that waited for a sandbox to start, in percent. */
    public double coldPercent() {
        return placed == 0 ? 0 : HUNDRED * cold / placed;
    }

    public Map<String, Object> toMap() {
        final Map<String, Object> map = new LinkedHashMap<>();
        map.put("fromS", rounded(fromS));
        map.put("lengthS", rounded(lengthS));
        map.put("ratePerS", rounded(sentPerS()));
        map.put("completed", completed);
        map.put("p50Us", p50Us);
        map.put("p99Us", p99Us);
        map.put("maxUs", maxUs);
        map.put("placementP99Us", placementP99Us);
        map.put("coldPercent", rounded(coldPercent()));
        map.put("rejected", rejected);
        map.put("lost", lost);
        map.put("elections", elections);
        return map;
    }

    private static double rounded(final double value) {
        return Math.round(value * 1e3) / 1e3;
    }
}
