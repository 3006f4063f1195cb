package io.berth.proof.simulate;

import io.berth.proof.trace.CpuMix;
import io.berth.proof.trace.Trace;
import io.berth.proof.trace.TraceRandom;
import java.util.Arrays;

/** Makes the calls of a run: at the times of the trace, or in a closed loop. */
final class Callers {
    /** The least time between a caller's calls, so that rejections cannot stall the clock. */
    private static final long LEAST_PAUSE_NS = 1_000_000L;

    private static final int CALLERS_PART = -9;

    private final Trace trace;
    private final DaySettings settings;
    private final Timeline time;
    private final DayMeter meter;
    private final CallTarget target;
    private final TraceRandom random;
    private final int[] shares;
    private final int clients;

    Callers(final SimulatedFleet fleet, final Trace trace, final CallTarget target) {
        this.trace = trace;
        this.target = target;
        settings = fleet.settings();
        time = fleet.time();
        meter = fleet.meter();
        random = TraceRandom.of(settings.seed(), CALLERS_PART, 0);
        shares = new int[trace.functions().size()];
        Arrays.setAll(shares, function -> CpuMix.share(settings.seed(), function));
        clients = Math.max(1, settings.callers().clients());
    }

    void begin() {
        if (settings.callers().callers() == 0) {
            awaitNext(new Arrivals(trace, settings.minutes(), settings.seed()));
        } else {
            beginClosedLoop(settings.callers().callers());
        }
    }

    /** Schedules the next arrival on a random client, as a connection-level load balancer would. */
    private void awaitNext(final Arrivals arrivals) {
        if (arrivals.nextNs() == Long.MAX_VALUE) {
            return;
        }
        time.at(
                meter.beginNs + arrivals.nextNs(),
                () -> {
                    final int function = arrivals.function();
                    call(
                            function,
                            (int) (random.nextDouble() * clients),
                            arrivals.take(),
                            () -> {});
                    awaitNext(arrivals);
                });
    }

    /** Starts the callers, spread over functions by popularity and over clients round-robin. */
    private void beginClosedLoop(final int callers) {
        final long[] upTo =
                trace.functions().stream()
                        .mapToLong(function -> function.invocations(0, settings.minutes()))
                        .toArray();
        Arrays.parallelPrefix(upTo, Long::sum);
        int function = 0;
        for (int caller = 0; caller < callers; caller++) {
            while (upTo[function] < (caller + 0.5) / callers * upTo[upTo.length - 1]) {
                function++;
            }
            callAt(meter.beginNs, function, caller % clients);
        }
    }

    private void callAt(final long timeNs, final int function, final int client) {
        if (timeNs >= meter.endNs) {
            return;
        }
        time.at(
                timeNs,
                () ->
                        call(
                                function,
                                client,
                                trace.functions()
                                        .get(function)
                                        .runTimes()
                                        .atNs(random.nextDouble()),
                                () ->
                                        callAt(
                                                Math.max(time.nowNs(), timeNs + LEAST_PAUSE_NS),
                                                function,
                                                client)));
    }

    private void call(
            final int function, final int client, final long runNs, final Runnable onEnd) {
        meter.arrived();
        target.call(new Call(function, client, time.nowNs(), runNs, shares[function], onEnd));
    }
}
