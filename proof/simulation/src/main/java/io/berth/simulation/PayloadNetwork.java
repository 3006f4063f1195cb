package io.berth.simulation;

import static io.berth.simulation.model.VirtualTime.MS;
import static io.berth.simulation.model.VirtualTime.SECOND;

import io.berth.simulation.model.SimulationRandom;
import io.berth.simulation.model.VirtualTime;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The direct connections between clients and workers, ordered in each direction. When a connection
 * breaks, messages in flight are lost or arrive late, interleaved with those of the next
 * connection. Messages sent before the reconnect are rejected or lost.
 */
public final class PayloadNetwork {
    /** One direction of a connection. */
    private static final class Lane {
        private final SimulationRandom random;
        private long generation;
        private long arrivalNs;
        private long brokenUntilNs;

        /** The generation of the broken connection whose messages still arrive late, or -1. */
        private long lateGeneration = -1;

        private long lateNs;

        private Lane(final SimulationRandom random) {
            this.random = random;
        }
    }

    private static final String BULK = " bulk";

    private final World world;
    private final VirtualTime time;

    /** Share of messages, per mille, that take up to three seconds. */
    private final int slowPerMille;

    private final Map<String, Map<String, Lane>> lanes = new HashMap<>();
    private final Map<String, Long> delaysNs = new TreeMap<>();
    private long bulkBytes;

    PayloadNetwork(final World world) {
        this.world = world;
        time = world.time;
        slowPerMille = world.settings.faults() ? 30 : 0;
    }

    /** Sends a message. Returns false only if certainly no byte of it was sent. */
    boolean send(final String from, final SimulatedProcess to, final Consumer<Long> delivery) {
        final Lane lane = lane(from, to.name());
        if (time.nowNs() < lane.brokenUntilNs) {
            world.counts.add(FaultKind.PAYLOADS_LOST);
            return lane.random.perMille(300);
        }
        final long generation = lane.generation;
        final long life = to.life();
        lane.arrivalNs =
                Math.max(
                        lane.arrivalNs,
                        time.nowNs() + latencyNs(lane) + delaysNs.getOrDefault(to.name(), 0L));
        final Runnable arrival = () -> to.receive(life, () -> delivery.accept(life));
        time.at(lane.arrivalNs, () -> arrive(lane, generation, arrival));
        return true;
    }

    private void arrive(final Lane lane, final long generation, final Runnable arrival) {
        if (generation == lane.generation) {
            arrival.run();
        } else if (generation == lane.lateGeneration) {
            world.counts.add(FaultKind.PAYLOADS_LATE);
            time.after(lane.lateNs, arrival);
        } else {
            world.counts.add(FaultKind.PAYLOADS_LOST);
        }
    }

    /** Like {@link #send}, but on the chunk connection, which is ordered independently. */
    boolean sendBulk(
            final String from,
            final SimulatedProcess to,
            final int length,
            final Consumer<Long> delivery) {
        final boolean hasLeft = send(from + BULK, to, delivery);
        bulkBytes += hasLeft ? length : 0;
        return hasLeft;
    }

    /** Returns the total size of the chunks and credits sent. */
    long bulkBytes() {
        return bulkBytes;
    }

    /** Adds a delay to every further message to the named process. */
    public void delayTo(final String name, final long delayNs) {
        delaysNs.put(name, delayNs);
    }

    /** Breaks both directions for a while. */
    void breakConnection(final String one, final String other, final long durationNs) {
        world.counts.add(FaultKind.PAYLOADS_CUT);
        world.trace.add(
                "payloads", () -> one + " and " + other + " cut off for " + durationNs / MS + "ms");
        breakLane(lane(one, other), durationNs);
        breakLane(lane(other, one), durationNs);
        breakLane(lane(one + BULK, other), durationNs);
        breakLane(lane(other + BULK, one), durationNs);
    }

    private void breakLane(final Lane lane, final long durationNs) {
        lane.lateGeneration = lane.random.perMille(400) ? lane.generation : -1;
        lane.lateNs = lane.random.between(MS, 5 * SECOND);
        lane.generation++;
        lane.brokenUntilNs = Math.max(lane.brokenUntilNs, time.nowNs() + durationNs);
    }

    private Lane lane(final String from, final String to) {
        return lanes.computeIfAbsent(from, key -> new HashMap<>())
                .computeIfAbsent(to, key -> new Lane(world.random("lane " + from + ">" + to)));
    }

    private long latencyNs(final Lane lane) {
        return lane.random.perMille(slowPerMille)
                ? lane.random.between(MS, 3_000 * MS)
                : lane.random.between(MS / 20, 2 * MS);
    }
}
