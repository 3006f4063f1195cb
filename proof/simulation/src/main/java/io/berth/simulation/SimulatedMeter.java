package io.berth.simulation;

import static io.berth.simulation.model.VirtualTime.MS;

import io.berth.simulation.model.SimulationRandom;
import io.berth.worker.protocol.LoadListener;
import java.util.List;

/** Samples a worker's CPUs for the real worker protocol: correctly, late, wrongly or not at all. */
final class SimulatedMeter {
    enum Mode {
        TRUTHFUL,
        /** Samples come at irregular times and describe the previous round. */
        LATE,
        STOPPED,
        /** Any figure may be out of range. */
        ABSURD,
        /** The meter keeps repeating its last sample. */
        STUCK,
        /** The meter alternately reports all CPU as free and all as taken. */
        OSCILLATING
    }

    private record Round(List<SimulatedCpu.Sample> samples, int available, int idle) {}

    private static final long ROUND_NS = 250 * MS;
    private static final long[] ABSURD = {
        0,
        1,
        -1,
        70_000,
        5_000_000,
        Integer.MAX_VALUE,
        Integer.MIN_VALUE,
        1L << 50,
        Long.MAX_VALUE,
        Long.MIN_VALUE
    };

    Mode mode = Mode.TRUTHFUL;

    private final SimulatedWorker worker;
    private final SimulatedCpu cpu;
    private final SimulationRandom random;
    private Round last;
    private long lastNs;
    private long rounds;

    SimulatedMeter(
            final SimulatedWorker worker, final SimulatedCpu cpu, final SimulationRandom random) {
        this.worker = worker;
        this.cpu = cpu;
        this.random = random;
        last = new Round(List.of(), cpu.available(), cpu.available());
        lastNs = worker.localNowNs();
        worker.inside(random.between(MS, ROUND_NS), this::sample);
    }

    private void sample() {
        final Round round = measure();
        switch (mode) {
            case TRUTHFUL -> tell(round);
            case LATE, STUCK -> tell(last);
            case ABSURD -> tellAbsurd(round);
            case OSCILLATING ->
                    tell(
                            rounds++ % 2 == 0
                                    ? new Round(List.of(), cpu.cores, cpu.cores)
                                    : new Round(round.samples, 0, 0));
            case STOPPED -> {}
        }
        last = mode == Mode.STUCK ? last : round;
        worker.inside(mode == Mode.LATE ? random.between(0, 8 * ROUND_NS) : ROUND_NS, this::sample);
    }

    private Round measure() {
        final List<SimulatedCpu.Sample> samples = cpu.takeSamples();
        final long usedNs = samples.stream().mapToLong(SimulatedCpu.Sample::cpuNs).sum();
        final long used = usedNs * 1_000 / Math.max(1, worker.localNowNs() - lastNs);
        lastNs = worker.localNowNs();
        return new Round(samples, cpu.available(), (int) Math.max(0, cpu.available() - used));
    }

    private void tell(final Round round) {
        final LoadListener load = worker.protocol().load();
        round.samples.forEach(
                one ->
                        load.onSandboxCpu(
                                one.sandboxId(), one.cpuNs(), one.waitNs(), one.isStart()));
        load.onHostFault(cpu.isFaulty);
        load.onHostCpu(worker.localNowNs(), cpu.cores, round.available, round.idle, cpu.speed);
    }

    private void tellAbsurd(final Round round) {
        final LoadListener load = worker.protocol().load();
        round.samples.forEach(
                one ->
                        load.onSandboxCpu(
                                one.sandboxId(),
                                absurd(one.cpuNs()),
                                absurd(one.waitNs()),
                                one.isStart() != random.perMille(100)));
        load.onHostFault(random.perMille(200));
        load.onHostCpu(
                worker.localNowNs(),
                (int) absurd(cpu.cores),
                (int) absurd(round.available),
                (int) absurd(round.idle),
                (int) absurd(cpu.speed));
    }

    private long absurd(final long truth) {
        return switch (random.below(4)) {
            case 0 -> ABSURD[random.below(ABSURD.length)];
            case 1 -> truth * random.below(20);
            default -> truth;
        };
    }
}
