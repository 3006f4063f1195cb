package io.berth.simulation;

import static io.berth.simulation.model.VirtualTime.SECOND;

import io.berth.simulation.model.SimulationRandom;

/** Changes the outage policy, and takes the nodes away for up to twice its time. */
final class Outages {
    static final long LONGEST_POLICY_NS = 30 * SECOND;

    private final World world;

    Outages(final World world) {
        this.world = world;
    }

    void actAtRandom(final SimulationRandom random) {
        final int kind = random.below(10);
        final long durationNs = random.between(SECOND, 2 * LONGEST_POLICY_NS);
        if (kind < 3 || !world.settings.faults()) {
            world.operator.setOutage(random.perMille(150) ? 0 : durationNs / 2);
        } else if (kind < 9) {
            world.currentWorker(random.below(world.settings.workers())).cutOff(durationNs);
            world.clients.get(random.below(world.clients.size())).cutOff(durationNs);
        } else if (world.cluster.hasLeader()) {
            world.counts.add(FaultKind.LEADER_CHANGES);
            world.cluster.killLeader();
            world.time.after(durationNs, () -> world.cluster.elect(0));
        }
    }
}
