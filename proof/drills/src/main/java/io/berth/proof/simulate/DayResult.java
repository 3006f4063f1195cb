package io.berth.proof.simulate;

import io.berth.wire.Drafts;
import java.util.LinkedHashMap;
import java.util.Map;
import org.HdrHistogram.Histogram;

/**
 * The result of one simulation run. {@code docs/lambda/operate/placement.md} defines the figures.
 *
 * @param warmRate the fraction of placements that found an idle sandbox.
 * @param coldStarts placements that waited for a new sandbox.
 * @param coldShares each function's share of cold placements, in ascending order.
 * @param idleGbHours the memory of sandboxes that ran no call, integrated over the day.
 * @param workerUse the average fraction of the fleet's memory in sandboxes that ran a call.
 * @param bookedRate the fraction of completed calls that used a booking and needed no log entry.
 */
public record DayResult(
        PolicyPair policies,
        long invocations,
        double warmRate,
        long coldStarts,
        long queuedPlacements,
        long completed,
        long rejected,
        long started,
        long highestHeldMb,
        Histogram waitedUs,
        long longestWaitNs,
        Map<String, Long> rejectedByReason,
        double[] coldShares,
        double idleGbHours,
        double workerUse,
        double bookedRate,
        LoadResult load,
        double wallSeconds,
        Series series) {
    static final double MB_PER_GB = 1024;
    private static final double US_PER_MS = 1e3;
    private static final double NS_PER_MS = 1e6;

    /** Per-minute values for plots: cold starts, and average memory of busy and idle sandboxes. */
    public record Series(int[] coldStarts, double[] busyGb, double[] idleGb) {}

    /** Time from arrival to placement in milliseconds, at a percentile of the placements. */
    public double waitedMs(final double percentile) {
        return waitedUs.getTotalCount() == 0
                ? 0
                : Math.min(waitedUs.getValueAtPercentile(percentile) / US_PER_MS, waitedMsMax());
    }

    /** Returns the fraction of placements that waited for a new sandbox. */
    public double coldRate() {
        final long placed = waitedUs.getTotalCount();
        return placed == 0 ? 0 : (double) coldStarts / placed;
    }

    /** Returns a percentile, 0 to 100, of the functions' shares of cold placements. */
    public double coldShareOfFunctions(final int percent) {
        if (coldShares.length == 0) {
            return 0;
        }
        final int rank = (int) Math.ceil(percent / 100.0 * coldShares.length);
        return coldShares[Math.max(0, rank - 1)];
    }

    /** Returns the exact longest wait for a placement; the percentiles are approximate. */
    public double waitedMsMax() {
        return longestWaitNs / NS_PER_MS;
    }

    /** The report, with the keys of {@code --json}. */
    public Map<String, Object> toMap() {
        final Map<String, Object> waited = new LinkedHashMap<>();
        waited.put("p50", rounded(waitedMs(50), 1e3));
        waited.put("p99", rounded(waitedMs(99), 1e3));
        waited.put("max", rounded(waitedMsMax(), 1e3));
        final Map<String, Object> map = new LinkedHashMap<>();
        map.put("policy", policies.placement().label());
        map.put("keepAlive", policies.keepAlive().label());
        map.put("invocations", invocations);
        map.put("warmRate", rounded(warmRate, 1e6));
        map.put("coldStarts", coldStarts);
        map.put("waitedMs", waited);
        map.put("rejectedByReason", new java.util.TreeMap<>(rejectedByReason));
        map.put("idleGbHours", rounded(idleGbHours, 1e3));
        map.put("workerUse", rounded(workerUse, 1e6));
        map.put("wallSeconds", rounded(wallSeconds, 1e3));
        map.put("sandboxesStarted", started);
        map.put("bookedRate", rounded(bookedRate, 1e6));
        map.put("slowdown", toMap(load.slowdown()));
        map.put("runSlowdown", toMap(load.runSlowdown()));
        map.put("slowdownByClient", load.byClient().stream().map(DayResult::toMap).toList());
        map.put("callsPerSecond", rounded(load.callsPerSecond(), 1e3));
        map.put("cpuUse", rounded(load.cpuUse(), 1e6));
        map.put(
                "cpuUseByWorker",
                load.cpuUseByWorker().stream().map(use -> rounded(use, 1e6)).toList());
        return map;
    }

    private static Map<String, Object> toMap(final LoadResult.Slowdown slowdown) {
        return Drafts.values(slowdown);
    }

    private static double rounded(final double value, final double parts) {
        return Math.round(value * parts) / parts;
    }
}
