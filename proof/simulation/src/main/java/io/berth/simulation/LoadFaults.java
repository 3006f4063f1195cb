package io.berth.simulation;

import static io.berth.simulation.model.VirtualTime.MS;
import static io.berth.simulation.model.VirtualTime.SECOND;

import io.berth.simulation.SimulatedMeter.Mode;
import io.berth.simulation.model.SimulationRandom;
import io.berth.simulation.workload.FunctionHabits.Habit;
import java.util.Objects;

/** Injects faults into CPUs and CPU meters, and changes how much CPU functions use. */
final class LoadFaults {
    private final World world;

    LoadFaults(final World world) {
        this.world = world;
    }

    void actAtRandom(final SimulationRandom random) {
        final SimulatedWorker worker = world.currentWorker(random.below(world.settings.workers()));
        final int kind = random.below(100);
        if (kind < (world.settings.isSaturated() ? 40 : 20)) {
            changeFunction(random);
        } else if (kind < 70 && kind % 10 > 0) {
            world.counts.add(FaultKind.OTHER_PROGRAMS);
            worker.cpu()
                    .loseToOthers(random.perMille(400) ? 0 : random.below(worker.cpu().cores + 1));
        } else if (kind < 75 && world.settings.faults()) {
            breakHost(worker.cpu(), random);
        } else if (worker.meter() != null) {
            breakMeter(
                    worker.meter(),
                    Mode.values()[1 + random.below(Mode.values().length - 1)],
                    random.between(300 * MS, 15 * SECOND));
        }
    }

    /** Repairs all hosts and CPU meters. */
    void heal() {
        for (final SimulatedWorker worker : world.workers) {
            worker.cpu().isFaulty = false;
            if (worker.meter() != null) {
                worker.meter().mode = Mode.TRUTHFUL;
            }
        }
    }

    /**
     * Changes a function's CPU use permanently, or makes it wait for a while and then compute. The
     * wait may be long, as on an unresponsive database, and all meters may stop meanwhile.
     */
    private void changeFunction(final SimulationRandom random) {
        world.counts.add(FaultKind.FUNCTION_CHANGES);
        final String function = world.functions.any(random);
        final int kind = random.below(3);
        if (kind == 0) {
            world.habits.change(function, random);
            return;
        }
        final long forNs = random.between(500 * MS, kind == 1 ? 2 * SECOND : 4 * SECOND);
        world.habits.set(
                function,
                new Habit(
                        0,
                        kind == 1
                                ? random.between(100 * MS, 300 * MS)
                                : random.between(SECOND, 5 * SECOND)));
        world.time.after(
                forNs,
                () ->
                        world.habits.set(
                                function, new Habit(1_000, random.between(10 * MS, 60 * MS))));
        if (kind == 2 && random.perMille(600)) {
            world.currentWorkers().stream()
                    .map(SimulatedWorker::meter)
                    .filter(Objects::nonNull)
                    .forEach(meter -> breakMeter(meter, Mode.STOPPED, forNs));
        }
    }

    private void breakHost(final SimulatedCpu cpu, final SimulationRandom random) {
        world.counts.add(FaultKind.HOST_FAULTS);
        cpu.isFaulty = true;
        world.time.after(random.between(10 * MS, 15 * SECOND), () -> cpu.isFaulty = false);
    }

    private void breakMeter(final SimulatedMeter meter, final Mode mode, final long forNs) {
        meter.mode = mode;
        world.counts.add(
                switch (meter.mode) {
                    case LATE -> FaultKind.METERS_LATE;
                    case STOPPED -> FaultKind.METERS_STOPPED;
                    default -> FaultKind.METERS_WRONG;
                });
        world.time.after(forNs, () -> meter.mode = Mode.TRUTHFUL);
    }
}
