package io.berth.proof.simulate;

import io.berth.wire.Drafts;
import java.util.LinkedHashMap;
import java.util.Map;
import org.HdrHistogram.Histogram;

/**
 * What one run found. The figures are defined in {@code docs/placement.md}.
 *
 * @param warmRate placements that took an idle sandbox at once, of all placements.
 * @param coldStarts placements that waited for a sandbox started anew.
 * @param coldShares share of cold placements of each function, ascending.
 * @param idleGbHours memory held by sandboxes that run nothing, over the day.
 * @param workerUse memory held by sandboxes that run something, over the memory of the fleet, on
 *     average over the day.
 * @param bookedRate calls that ran under a booking without an entry in the log, of all completed.
 * @param series the day minute by minute, for plots.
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

    /**
     * The day minute by minute.
     *
     * @param coldStarts placements of each minute that waited for a start.
     * @param busyGb memory that runs something, average of each minute.
     * @param idleGb memory held that runs nothing, average of each minute.
     */
    public record Series(int[] coldStarts, double[] busyGb, double[] idleGb) {}

    /** Time from arrival to placement in milliseconds, at a percentile of the placements. */
    public double waitedMs(final double percentile) {
        return waitedUs.getTotalCount() == 0
                ? 0
                : Math.min(waitedUs.getValueAtPercentile(percentile) / US_PER_MS, waitedMsMax());
    }

    /** Placements that waited for a sandbox started anew, of all placements. */
    public double coldRate() {
        final long placed = waitedUs.getTotalCount();
        return placed == 0 ? 0 : (double) coldStarts / placed;
    }

    /**
     * Share of cold placements that so many percent of the functions do not exceed, 0 to 100; each
     * function counts once.
     */
    public double coldShareOfFunctions(final int percent) {
        if (coldShares.length == 0) {
            return 0;
        }
        final int rank = (int) Math.ceil(percent / 100.0 * coldShares.length);
        return coldShares[Math.max(0, rank - 1)];
    }

    /** The longest wait of a placement in milliseconds, exact where the percentiles are not. */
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
