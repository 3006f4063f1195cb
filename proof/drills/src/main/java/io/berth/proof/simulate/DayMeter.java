package io.berth.proof.simulate;

import io.berth.client.protocol.EndReason;
import io.berth.proof.trace.Trace;
import io.berth.schemas.protocol.PlacementKind;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.HdrHistogram.Histogram;

/**
 * Counts and integrals of one run, over the day and minute by minute. Memory is integrated over
 * virtual time up to the end of the trace; counts also cover what is still running then. Not thread
 * safe.
 */
final class DayMeter {
    private static final int DIGITS = 3;
    private static final int NS_PER_US = 1000;
    private static final double NS_PER_HOUR = 3600e9;

    /** The virtual time at which the trace starts. */
    final long beginNs;

    final long endNs;

    private final Timeline time;
    private final DaySettings settings;
    private final SlowdownMeter slowdowns;
    private final double[] busyMbNs;
    private final double[] idleMbNs;
    private final int[] coldStartsPerMinute;
    private final Histogram waitedUs = new Histogram(DIGITS);
    private final int[] placedOfFunction;
    private final int[] coldOfFunction;
    private final long[] placed = new long[PlacementKind.values().length];
    private final Map<String, Long> rejected = new TreeMap<>();
    private long longestWaitNs;
    private long arrived;
    private long booked;
    long completed;
    long rejectedInAll;
    long started;
    long stopped;
    long heldMb;
    long busyMb;
    private long highestHeldMb;
    private long lastNs;

    DayMeter(
            final Timeline time,
            final long beginNs,
            final Trace trace,
            final DaySettings settings,
            final List<SharedCpus> cpus) {
        this.time = time;
        this.beginNs = beginNs;
        this.settings = settings;
        final int minutes = Math.min(settings.minutes(), trace.minutes());
        endNs = beginNs + minutes * Arrivals.MINUTE_NS;
        slowdowns =
                new SlowdownMeter(
                        time,
                        beginNs + settings.warmUpNs(),
                        endNs,
                        cpus,
                        settings.callers().clients());
        placedOfFunction = new int[trace.functions().size()];
        coldOfFunction = new int[trace.functions().size()];
        busyMbNs = new double[minutes];
        idleMbNs = new double[minutes];
        coldStartsPerMinute = new int[minutes];
    }

    // ---- invocations

    void arrived() {
        arrived++;
    }

    /**
     * Records a call whose result has reached the caller.
     *
     * @param ranNs the time that the call spent on its worker.
     * @param isBooked whether it ran under a booking that an earlier call had used.
     */
    void completed(
            final Call call,
            final PlacementKind kind,
            final long placedNs,
            final long ranNs,
            final boolean isBooked) {
        final long waitedNs = placedNs - call.arrivedNs();
        completed++;
        booked += isBooked ? 1 : 0;
        placed[kind.ordinal()]++;
        placedOfFunction[call.function()]++;
        waitedUs.recordValue(waitedNs / NS_PER_US);
        longestWaitNs = Math.max(longestWaitNs, waitedNs);
        if (kind == PlacementKind.COLD) {
            coldStartsPerMinute[minute(placedNs)]++;
            coldOfFunction[call.function()]++;
        }
        slowdowns.completed(call, ranNs);
    }

    void rejected(final EndReason reason) {
        rejectedInAll++;
        rejected.merge(reason.name(), 1L, Long::sum);
    }

    /** Returns the number of calls without an outcome. */
    long open() {
        return arrived - completed - rejectedInAll;
    }

    /** Returns whether the trace has ended and all calls have finished. */
    boolean isOver() {
        return slowdowns.isOver() && open() == 0;
    }

    /** Returns the trace minute of a time. Times after the trace's end map to its last minute. */
    private int minute(final long nowNs) {
        return (int)
                Math.min((nowNs - beginNs) / Arrivals.MINUTE_NS, coldStartsPerMinute.length - 1);
    }

    // ---- memory

    /** A sandbox is being started and holds its memory from now on. */
    void started(final int memoryMb) {
        started++;
        integrate();
        heldMb += memoryMb;
        highestHeldMb = Math.max(highestHeldMb, heldMb);
    }

    void stopped(final int memoryMb) {
        stopped++;
        integrate();
        heldMb -= memoryMb;
    }

    /** Adds {@code byMb}, which may be negative, to the memory of sandboxes that run a call. */
    void busyChanged(final int byMb) {
        integrate();
        busyMb += byMb;
    }

    private void integrate() {
        final long untilNs = Math.min(time.nowNs(), endNs) - beginNs;
        while (lastNs < untilNs) {
            final int minute = (int) (lastNs / Arrivals.MINUTE_NS);
            final long stepEndNs = Math.min(untilNs, (minute + 1) * Arrivals.MINUTE_NS);
            final double stepNs = stepEndNs - lastNs;
            busyMbNs[minute] += busyMb * stepNs;
            idleMbNs[minute] += (heldMb - busyMb) * stepNs;
            lastNs = stepEndNs;
        }
    }

    // ---- results

    DayResult result(final PolicyPair policies, final long tookNs) {
        integrate();
        final double lengthNs = busyMbNs.length * (double) Arrivals.MINUTE_NS;
        return new DayResult(
                policies,
                arrived,
                ofCompleted(placed[PlacementKind.WARM.ordinal()]),
                placed[PlacementKind.COLD.ordinal()],
                placed[PlacementKind.QUEUED.ordinal()],
                completed,
                rejectedInAll,
                started,
                highestHeldMb,
                waitedUs,
                longestWaitNs,
                Map.copyOf(rejected),
                coldShares(),
                sum(idleMbNs) / DayResult.MB_PER_GB / NS_PER_HOUR,
                sum(busyMbNs) / lengthNs / settings.fleetMb(),
                ofCompleted(booked),
                slowdowns.result(),
                tookNs / 1e9,
                new DayResult.Series(
                        coldStartsPerMinute, gigabytes(busyMbNs), gigabytes(idleMbNs)));
    }

    private static double sum(final double[] values) {
        double sum = 0;
        for (final double value : values) {
            sum += value;
        }
        return sum;
    }

    private static double[] gigabytes(final double[] mbNs) {
        final double[] gb = new double[mbNs.length];
        for (int i = 0; i < gb.length; i++) {
            gb[i] = mbNs[i] / DayResult.MB_PER_GB / Arrivals.MINUTE_NS;
        }
        return gb;
    }

    private double ofCompleted(final long calls) {
        return completed == 0 ? 0 : (double) calls / completed;
    }

    /** Returns each called function's share of cold placements, in ascending order. */
    private double[] coldShares() {
        final double[] shares = new double[placedOfFunction.length];
        int count = 0;
        for (int i = 0; i < shares.length; i++) {
            if (placedOfFunction[i] > 0) {
                shares[count++] = (double) coldOfFunction[i] / placedOfFunction[i];
            }
        }
        final double[] sorted = Arrays.copyOf(shares, count);
        Arrays.sort(sorted);
        return sorted;
    }
}
