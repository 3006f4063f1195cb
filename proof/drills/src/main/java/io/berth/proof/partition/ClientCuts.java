package io.berth.proof.partition;

import io.berth.client.protocol.ClientEnd;
import io.berth.proof.load.CallLog;
import io.berth.proof.load.LoadCall;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Partition scenarios that cut some or all of a client's links, in one or both directions. */
final class ClientCuts {
    /** How long after its deadline a call may get its outcome, to allow for a slow machine. */
    private static final Duration AFTER_DEADLINE = Duration.ofSeconds(1);

    private static final String CLIENT = PartitionedFleet.CLIENT;

    private ClientCuts() {}

    static List<PartitionScenario> all() {
        return List.of(
                new PartitionScenario(
                        "client-follower-only",
                        "a client reaches all workers, but only one node, a follower",
                        (fleet, random) -> {
                            final List<String> followers =
                                    fleet.nodesBut(fleet.ctx().leader().node());
                            final String follower = followers.get(random.nextInt(followers.size()));
                            final List<String> others = new ArrayList<>(fleet.nodes());
                            others.remove(follower);
                            fleet.cuts().cut(CLIENT, others);
                            nothingPlaced(fleet, 6_000 + random.nextInt(4_000));
                        }),
                new PartitionScenario(
                        "client-old-leader",
                        "a client reaches only the old leader, which is cut off from its"
                                + " followers",
                        (fleet, random) -> {
                            final int old = fleet.ctx().leader().node();
                            fleet.cuts().cut(fleet.nodes().get(old), fleet.nodesBut(old));
                            fleet.cuts().cut(CLIENT, fleet.nodesBut(old));
                            nothingPlaced(fleet, 6_000 + random.nextInt(4_000));
                        }),
                new PartitionScenario(
                        "client-deaf",
                        "packets from the nodes to a client are dropped",
                        (fleet, random) -> {
                            fleet.nodes().forEach(node -> fleet.cuts().cutOneWay(node, CLIENT));
                            nothingPlaced(fleet, 4_000 + random.nextInt(4_000));
                        }),
                new PartitionScenario(
                        "client-mute",
                        "packets from a client to the nodes are dropped",
                        (fleet, random) -> {
                            fleet.nodes().forEach(node -> fleet.cuts().cutOneWay(CLIENT, node));
                            nothingPlaced(fleet, 4_000 + random.nextInt(4_000));
                        }),
                new PartitionScenario(
                        "client-cut",
                        "a client is cut off from every node and worker for longer than its"
                                + " grace period",
                        (fleet, random) -> {
                            fleet.cuts().cut(CLIENT, fleet.nodes());
                            fleet.cuts().cut(CLIENT, fleet.workers());
                            nothingPlaced(fleet, 11_000 + random.nextInt(3_000));
                        }));
    }

    /**
     * Heals the links after {@code cutMs}, and checks that no call ran or overran its deadline
     * among those whose whole lifetime fell within the partition.
     */
    private static void nothingPlaced(final PartitionedFleet fleet, final long cutMs) {
        final long fromNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(1);
        fleet.pause(cutMs);
        final long healedNs = System.nanoTime();
        fleet.cuts().healAll();
        fleet.clientGoesOn(healedNs);
        final long deadlineNs = PartitionedFleet.CLIENT_DEADLINE.toNanos();
        final List<LoadCall> asked =
                fleet.client().calls().calls().stream()
                        .filter(call -> call.startedIn(fromNs, healedNs - deadlineNs))
                        .toList();
        final List<LoadCall> ended = asked.stream().filter(call -> call.endNs() != 0).toList();
        fleet.measured("endsWhileCut", asked.size() + " asked: " + CallLog.ends(ended));
        final long late =
                asked.size()
                        - ended.stream()
                                .filter(
                                        call ->
                                                call.lengthNs()
                                                        <= deadlineNs + AFTER_DEADLINE.toNanos())
                                .count();
        fleet.check(
                late == 0,
                "every call of a cut-off client finishes at its deadline",
                late + " did not");
        final long ran = ended.stream().filter(call -> call.end() == ClientEnd.RAN).count();
        fleet.check(
                ran == 0,
                "no call runs for a client that cannot reach a leader with a majority",
                ran + " ran");
    }
}
