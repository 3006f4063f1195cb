package io.berth.proof.simulate;

import static io.berth.proof.simulate.Arrivals.MINUTE_NS;

import io.berth.proof.trace.Trace;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;

/**
 * Runs one trace under one pair of policies. It is single threaded, and virtual time jumps from one
 * event to the next. The same trace, settings and policies always give the same result, except for
 * the time that the run took.
 */
public final class DaySimulator {
    /** How long calls may still run or wait after the last arrival. */
    private static final long MAX_AFTERWARDS_NS = 3 * DaySettings.DAY_NS;

    /** With real timing, every worker has registered and reported its CPUs after this time. */
    private static final long REGISTERED_NS = 3_000_000_000L;

    final Timeline time;
    final DayMeter meter;
    final CallTarget target;

    private final DaySettings settings;
    private final PolicyPair policies;
    private final Callers callers;
    private LongConsumer everyMinute = minute -> {};

    public DaySimulator(final Trace trace, final DaySettings settings, final PolicyPair policies) {
        this.settings = settings;
        this.policies = policies;
        final boolean hasRealTiming = settings.callers().hasRealTiming();
        time = new Timeline(hasRealTiming, settings.seed());
        final List<SharedCpus> cpus =
                IntStream.range(0, settings.workers()).mapToObj(this::cpusOf).toList();
        final long beginNs = hasRealTiming ? REGISTERED_NS : SimulatedCluster.LONG_LEASE_NS / 2;
        meter = new DayMeter(time, beginNs, trace, settings, cpus);
        final SimulatedFleet fleet =
                new SimulatedFleet(settings, time, cpus, meter, Overheads.NONE);
        target =
                policies.placement() == PolicyChoice.LEAST_CONNECTIONS
                        ? new LeastConnections(time, cpus, meter, settings.seed())
                        : new SimulatedCluster(fleet, trace, policies);
        callers = new Callers(fleet, trace, target);
    }

    private SharedCpus cpusOf(final int worker) {
        return new SharedCpus(
                time,
                settings.cpus().availableOf(worker),
                settings.cpus().speedOf(worker, settings.workers()));
    }

    /** Calls the listener at the end of every minute of virtual time. */
    public DaySimulator everyMinute(final LongConsumer listener) {
        everyMinute = listener;
        return this;
    }

    /**
     * Runs the whole trace and continues until every call has finished.
     *
     * @throws IllegalStateException if the balancer, a worker or a client violates the protocol.
     */
    public DayResult run() {
        final long startedNs = System.nanoTime();
        callers.begin();
        awaitMinute(1);
        while (!meter.isOver()) {
            time.step();
        }
        return meter.result(policies, System.nanoTime() - startedNs);
    }

    private void awaitMinute(final long minute) {
        time.at(
                meter.beginNs + minute * MINUTE_NS,
                () -> {
                    if (time.nowNs() > meter.endNs + MAX_AFTERWARDS_NS) {
                        throw new IllegalStateException(
                                meter.open() + " invocations never finished");
                    }
                    everyMinute.accept(minute);
                    awaitMinute(minute + 1);
                });
    }
}
