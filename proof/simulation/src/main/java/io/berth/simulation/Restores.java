package io.berth.simulation;

import static io.berth.simulation.model.VirtualTime.MS;
import static io.berth.simulation.model.VirtualTime.SECOND;

import io.berth.simulation.model.SimulationRandom;
import io.berth.simulation.model.VirtualTime;

/**
 * Simulates a restore from backup: all nodes roll back to an older snapshot and lose the later
 * entries, and an operator raises the cluster epoch (rule 2).
 */
final class Restores {
    /** Longer than any function timeout plus a lease plus the time to interrupt a run. */
    static final long SETTLE_NS = 60 * SECOND;

    private final World world;
    private final VirtualTime time;
    private int highestEpoch = 1;

    Restores(final World world) {
        this.world = world;
        time = world.time;
    }

    /** Performs one restore, if there is a leader and a backup. */
    void actAtRandom(final SimulationRandom random) {
        if (!world.cluster.hasLeader() || !world.heart.hasBackup() || world.heart.isHeld()) {
            return;
        }
        world.counts.add(FaultKind.CELL_RESTORES);
        world.cluster.killLeader();
        final int epoch = ++highestEpoch;
        world.cluster.restore(epoch, random);
        time.after(
                random.between(500 * MS, 30 * SECOND),
                () -> {
                    world.heart.restore(random.below(4));
                    world.checker.restored(epoch);
                    world.cluster.elect(random.between(0, 600 * SECOND) - 300 * SECOND);
                    raise(epoch, random.between(0, 10 * SECOND));
                });
    }

    /** Retries until the epoch is raised, because the operator may have no session. */
    private void raise(final int epoch, final long delayNs) {
        time.after(
                delayNs,
                () -> {
                    if (world.heart.cellEpoch() < epoch) {
                        world.operator.raiseCellEpoch(epoch, SETTLE_NS);
                        raise(epoch, SECOND);
                    }
                });
    }
}
