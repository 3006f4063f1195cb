package io.berth.proof.simulate;

import static io.berth.simulation.model.VirtualTime.MS;
import static io.berth.simulation.model.VirtualTime.SECOND;

import io.berth.proof.trace.RunTimes;
import io.berth.proof.trace.Trace;
import io.berth.proof.trace.TraceFunction;
import io.berth.proof.trace.TraceRandom;
import io.berth.wire.CpuLoad;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Runs a {@link Surge} on a host whose CPUs also pay for starts, young sandboxes, log entries and
 * Berth's own work, so that a backlog can feed itself.
 */
public final class SurgeSimulator {
    private static final int SECONDS = 6;
    private static final long WARM_UP_NS = 3 * SECOND;
    private static final long BEGIN_NS = WARM_UP_NS + 4 * SECOND;
    private static final long END_NS = BEGIN_NS + SECONDS * SECOND;
    private static final long STALL_NS = 500 * MS;
    private static final long SLOW_NS = 50 * MS;
    private static final int WARM_UP_CALLERS = 2;
    private static final int BLOCKING_FACTOR = 100;
    private static final int MEMORY_MB = 128;
    private static final int SURGE_PART = -10;

    private final Surge surge;
    private final PolicyPair policies;
    private final Timeline time;
    private final DayMeter meter;
    private final SimulatedCluster cluster;
    private final TraceRandom random;
    private long calls;
    private long endedQuickly;

    /**
     * What a surge has cost.
     *
     * @param slowSeconds the calls that were open 50 ms later than their run explains, in seconds
     *     of traffic.
     */
    public record Result(
            String surge,
            String policy,
            double slowSeconds,
            long rejected,
            long resultsPerSecond,
            long sandboxes,
            long entriesPerSecond) {}

    public SurgeSimulator(final Surge surge, final PolicyPair policies, final long seed) {
        this.surge = surge;
        this.policies = policies;
        time = new Timeline(true, seed);
        random = TraceRandom.of(seed, SURGE_PART, 0);
        final DaySettings settings = settings(seed);
        final RunTimes unused = new RunTimes(new double[] {1, 1, 1, 1, 1, 1, 1}, 1);
        final Trace trace =
                new Trace(
                        surge.label,
                        IntStream.range(0, surge.functions)
                                .mapToObj(
                                        i ->
                                                new TraceFunction(
                                                        "owner",
                                                        "app",
                                                        "f" + i,
                                                        new int[1],
                                                        unused,
                                                        MEMORY_MB))
                                .toList(),
                        1,
                        0,
                        0);
        final List<SharedCpus> cpus = List.of(new SharedCpus(time, 2, 1));
        meter = new DayMeter(time, WARM_UP_NS, trace, settings, cpus);
        cluster =
                new SimulatedCluster(
                        new SimulatedFleet(settings, time, cpus, meter, Overheads.LOCAL_CLUSTER),
                        trace,
                        policies);
    }

    private static DaySettings settings(final long seed) {
        return DaySettings.of(
                s -> {
                    s.seed = seed;
                    s.minutes = 1;
                    s.workers = 1;
                    s.zones = 1;
                    s.memoryMb = 256 * MEMORY_MB;
                    s.startUpNs = 80 * MS;
                    s.startCpuNs = 70 * MS;
                    s.keepAliveNs = 600 * SECOND;
                    s.deadlineNs = 25 * SECOND;
                    s.maxQueued = 1_000;
                    s.cpus = new CpuSettings(List.of(2), 0, 75, 0, 50);
                    s.callers = new CallerSettings(1, 0, false);
                });
    }

    public Result run() {
        for (int i = 0; i < WARM_UP_CALLERS && surge.beginsWarm(); i++) {
            time.at(WARM_UP_NS, this::warmUp);
        }
        runUntil(BEGIN_NS);
        final long entries = cluster.balancer.machine.entries();
        final long completed = meter.completed;
        if (surge == Surge.DEPLOYMENT) {
            time.at(BEGIN_NS + SECOND, cluster::deploy);
        }
        arriveAfter(BEGIN_NS);
        runUntil(END_NS);
        final long resultsPerSecond = (meter.completed - completed) / SECONDS;
        final long entriesPerSecond = (cluster.balancer.machine.entries() - entries) / SECONDS;
        runUntil(END_NS + SECOND / 2);
        return new Result(
                surge.label,
                policies.placement().label(),
                (double) (calls - endedQuickly) / surge.callsPerSecond,
                meter.rejectedInAll,
                resultsPerSecond,
                meter.heldMb / MEMORY_MB,
                entriesPerSecond);
    }

    private void runUntil(final long endNs) {
        time.at(endNs, () -> {});
        while (time.nowNs() < endNs) {
            time.step();
        }
    }

    private void warmUp() {
        if (time.nowNs() < BEGIN_NS) {
            call(surge.waitNs, this::warmUp);
        }
    }

    private void arriveAfter(final long previousNs) {
        final long dueNs =
                previousNs
                        - (long)
                                (StrictMath.log(1 - random.nextDouble())
                                        * SECOND
                                        / surge.callsPerSecond);
        if (dueNs >= END_NS) {
            return;
        }
        final long waitNs = surge.waitNs * (surge == Surge.BLOCKING ? BLOCKING_FACTOR : 1);
        time.at(
                surge == Surge.STALL ? Math.max(dueNs, BEGIN_NS + STALL_NS) : dueNs,
                () -> {
                    calls++;
                    call(
                            waitNs,
                            () -> endedQuickly += time.nowNs() - dueNs <= waitNs + SLOW_NS ? 1 : 0);
                    arriveAfter(dueNs);
                });
    }

    private void call(final long waitNs, final Runnable onEnd) {
        final long runNs = surge.cpuNs + waitNs;
        meter.arrived();
        cluster.call(
                new Call(
                        (int) (random.nextDouble() * surge.functions),
                        0,
                        time.nowNs(),
                        runNs,
                        (int) (CpuLoad.ONE * surge.cpuNs / runNs),
                        onEnd));
    }
}
