package io.berth.proof.demo;

import io.berth.proof.load.LatencySummary;
import io.berth.proof.load.LoadCall;
import io.berth.proof.load.PlacementGap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * What the {@link CallProbes} have measured. The latencies are those of the calm period.
 *
 * @param warmCall from sending a call that may be booked to its result.
 * @param decision from sending a logged call to its placement.
 * @param failed the probes' calls that had no result, in the whole run.
 * @param kill null if no leader was killed.
 */
public record ProbeReport(
        LatencySummary roundTrip,
        LatencySummary warmCall,
        LatencySummary decision,
        int calls,
        int failed,
        Kill kill) {
    /** How long after the kill a pause counts as its consequence. */
    private static final long AFTER_KILL_NS = TimeUnit.SECONDS.toNanos(3);

    /**
     * What a killed leader has cost.
     *
     * @param decisionGapMs the longest time in which no logged call was placed.
     * @param warmGapMs the longest time in which no call that may be booked was placed.
     */
    public record Kill(long decisionGapMs, long warmGapMs, KillPlot plot) {}

    static ProbeReport of(
            final List<LoadCall> warm,
            final List<LoadCall> logged,
            final int open,
            final LatencySummary roundTrip,
            final long calmFromNs,
            final Long killNs) {
        final LatencySummary warmCall = new LatencySummary();
        final LatencySummary decision = new LatencySummary();
        warm.stream()
                .filter(call -> call.isOk() && call.startNs() - calmFromNs >= 0)
                .forEach(call -> warmCall.record(call.lengthNs()));
        logged.stream()
                .filter(call -> call.isOk() && call.startNs() - calmFromNs >= 0)
                .forEach(call -> decision.record(call.placedNs() - call.startNs()));
        final int failed =
                (int)
                        Stream.concat(warm.stream(), logged.stream())
                                .filter(call -> !call.isOk())
                                .count();
        return new ProbeReport(
                roundTrip,
                warmCall,
                decision,
                warm.size() + logged.size() + open,
                failed + open,
                killNs == null
                        ? null
                        : new Kill(
                                gapMs(logged, killNs),
                                gapMs(warm, killNs),
                                KillPlot.of(warm, logged, killNs)));
    }

    private static long gapMs(final List<LoadCall> calls, final long killNs) {
        final PlacementGap gap = new PlacementGap();
        calls.forEach(gap);
        return TimeUnit.NANOSECONDS.toMillis(gap.longestNs(killNs, killNs + AFTER_KILL_NS));
    }

    Map<String, Object> toMap() {
        final Map<String, Object> map = new LinkedHashMap<>();
        map.put("calls", calls);
        map.put("failed", failed);
        map.put("roundTripUs", roundTrip.toMap());
        map.put("warmCallUs", warmCall.toMap());
        map.put("decisionUs", decision.toMap());
        map.put("decisionGapMs", kill == null ? null : kill.decisionGapMs);
        map.put("warmGapMs", kill == null ? null : kill.warmGapMs);
        return map;
    }
}
