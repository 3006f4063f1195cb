package io.berth.proof.partition;

import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.NodeView;
import io.berth.proof.harness.Harness;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Partition scenarios that cut links between nodes. Clients and workers still reach every node. */
final class NodeCuts {
    /** The time allowed for a new leader: two heartbeat timeouts, a ballot and joining the log. */
    private static final Duration NEW_LEADER = Duration.ofSeconds(3);

    private static final Duration STEPPED_DOWN = Duration.ofSeconds(2);
    private static final int FLAPPING_MS = 6_000;

    private final PartitionedFleet fleet;
    private final LocalCluster cluster;
    private final LinkCuts cuts;
    private final Random random;
    private final NodeView leader;
    private final String place;
    private final List<String> others;
    private final long committed;

    private NodeCuts(final PartitionedFleet fleet, final Random random) {
        this.fleet = fleet;
        this.random = random;
        cluster = fleet.ctx().cluster();
        cuts = fleet.cuts();
        leader = fleet.ctx().leader();
        place = cluster.node(leader.node()).name();
        others = fleet.nodesBut(leader.node());
        committed = cluster.committed();
    }

    private static PartitionScenario scenario(
            final String name, final String what, final Consumer<NodeCuts> body) {
        return new PartitionScenario(
                name, what, (fleet, random) -> body.accept(new NodeCuts(fleet, random)));
    }

    static List<PartitionScenario> all() {
        return List.of(
                scenario(
                        "leader-minority",
                        "the leader is cut off from both followers",
                        it -> {
                            it.cuts.cut(it.place, it.others);
                            it.deposed();
                        }),
                scenario(
                        "leader-mute",
                        "packets from the leader to both followers are dropped",
                        it -> {
                            it.others.forEach(other -> it.cuts.cutOneWay(it.place, other));
                            it.deposed();
                        }),
                scenario(
                        "leader-deaf",
                        "packets from both followers to the leader are dropped",
                        it -> {
                            it.others.forEach(other -> it.cuts.cutOneWay(other, it.place));
                            it.deposed();
                        }),
                scenario(
                        "one-follower",
                        "the leader is cut off from one follower only",
                        it -> {
                            it.cuts.cut(it.place, it.follower());
                            it.undisturbed();
                        }),
                scenario(
                        "one-follower-deaf",
                        "packets from the leader to one follower are dropped",
                        it -> {
                            it.cuts.cutOneWay(it.place, it.follower());
                            it.undisturbed();
                        }),
                scenario(
                        "one-follower-mute",
                        "packets from one follower to the leader are dropped",
                        it -> {
                            it.cuts.cutOneWay(it.follower(), it.place);
                            it.undisturbed();
                        }),
                scenario(
                        "flapping",
                        "the leader's links to both followers go on and off every 100 to 500 ms",
                        it -> it.flap(it.others)),
                scenario(
                        "flapping-follower",
                        "the leader's link to one follower goes on and off every 100 to 500 ms",
                        it -> it.flap(List.of(it.follower()))));
    }

    private String follower() {
        return others.get(random.nextInt(others.size()));
    }

    /** Checks that a new leader is elected, and the old one steps down and commits nothing. */
    private void deposed() {
        fleet.within(
                System.nanoTime(),
                new PartitionedFleet.Expected(
                        STEPPED_DOWN,
                        "steppedDownMs",
                        "the leader without a majority steps down",
                        () -> !cluster.view(leader.node()).isLeader()),
                new PartitionedFleet.Expected(
                        NEW_LEADER,
                        "newLeaderMs",
                        "the majority has a leader",
                        () ->
                                cluster.views().stream()
                                        .anyMatch(
                                                view ->
                                                        view.isLeader()
                                                                && view.term() > leader.term())));
        final NodeView before = cluster.view(leader.node());
        final long committedThen = cluster.committed();
        fleet.pause(1_000 + random.nextInt(3_000));
        final NodeView now = cluster.view(leader.node());
        fleet.measured("rolesWhileCut", roles());
        // An old leader that can still receive may follow the new leader and commit its log.
        fleet.check(
                !now.isLeader()
                        && (now.commitPosition() == before.commitPosition()
                                || now.term() > leader.term()),
                "a leader without a majority commits nothing",
                "%s, then %s".formatted(before, now));
        fleet.check(
                cluster.committed() > committedThen,
                "the majority keeps committing without the old leader",
                cluster.views());
    }

    /** Checks that the leader stays in office and keeps committing. */
    private void undisturbed() {
        fleet.pause(2_500 + random.nextInt(2_500));
        final NodeView now = cluster.view(leader.node());
        fleet.measured("rolesWhileCut", roles());
        fleet.check(
                now.isLeader() && now.term() == leader.term(),
                "a follower cut off from the leader does not depose it",
                cluster.views());
        fleet.check(
                now.commitPosition() > committed,
                "a leader with a majority keeps committing",
                "%d before, now %s".formatted(committed, now));
    }

    private void flap(final List<String> from) {
        final long startNs = System.nanoTime();
        while (Harness.msSince(startNs) < FLAPPING_MS) {
            cuts.cut(place, from);
            fleet.pause(100 + random.nextInt(401));
            cuts.healAll();
            fleet.pause(100 + random.nextInt(401));
        }
        fleet.measured("terms", fleet.ctx().leader().term() - leader.term());
        fleet.check(
                cluster.committed() > committed,
                "entries are committed while links flap",
                cluster.views());
    }

    private String roles() {
        return cluster.views().stream()
                .map(view -> view.node() + "=" + view.role())
                .collect(Collectors.joining(" "));
    }
}
