package io.berth.proof.failover;

import io.berth.ops.admin.AdminSession;
import io.berth.ops.cluster.Digests;
import io.berth.ops.cluster.NodeMaintenance;
import io.berth.ops.cluster.RollingRestart;
import io.berth.ops.local.ClusterNodes;
import io.berth.ops.local.NodeView;
import io.berth.proof.harness.Harness;
import io.berth.proof.load.BackgroundLoad;
import io.berth.proof.load.PlacementGap;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/** Runs rounds that an operator may run in production: a step-down, or the restart of a node. */
final class PlannedRounds {
    private static final Duration CALM = Duration.ofSeconds(1);
    private static final RollingRestart.Limits LIMITS =
            new RollingRestart.Limits(
                    Duration.ofSeconds(20), Harness.LIMIT, Duration.ofSeconds(30));

    private final FailoverSettings settings;
    private final Harness harness;
    private final ClusterNodes cluster;
    private final BackgroundLoad load;
    private final PlacementGap gap;
    private final NodeMaintenance nodes;
    private final Random random;

    PlannedRounds(
            final FailoverSettings settings,
            final Harness harness,
            final ClusterNodes cluster,
            final BackgroundLoad load,
            final PlacementGap gap) {
        this.settings = settings;
        this.harness = harness;
        this.cluster = cluster;
        this.load = load;
        this.gap = gap;
        nodes = new NodeMaintenance(cluster, line -> {});
        random = new Random(settings.seed());
    }

    /** Runs one round. Rounds are numbered from 1. */
    FailoverRound round(final int number) {
        harness.failIfClosed();
        final int leader = cluster.awaitLeader(Harness.LIMIT);
        final int node =
                cluster.ids().size() == 1
                        ? leader
                        : settings.target().choose(cluster.ids(), leader, random);
        final long resentBefore = load.counters().invokesResent();
        final long startNs = System.nanoTime();
        long catchUpMs = 0;
        if (settings.means() == FailoverSettings.Means.STEP_DOWN) {
            nodes.stepDown(null);
        } else {
            catchUpMs = (long) nodes.restart(node, LIMITS).get("catchUpMs");
        }
        load.awaitFlowing(CALM, Harness.LIMIT);
        final long gapMs = TimeUnit.NANOSECONDS.toMillis(gap.longestNs(startNs, System.nanoTime()));
        final FailoverRound round =
                new FailoverRound(
                        number,
                        node == leader ? "leader" : "follower",
                        node,
                        settings.action(),
                        gapMs,
                        null,
                        null,
                        catchUpMs,
                        load.counters().invokesResent() - resentBefore,
                        haveOneState(),
                        startNs);
        harness.step(
                "round %d of %d: %s of node %d (%s): gap %d ms",
                number, settings.strikes(), settings.action(), node, round.target(), gapMs);
        return round;
    }

    /** Returns whether the running nodes have equal digests. */
    boolean haveOneState() {
        final List<Integer> running =
                cluster.views().stream().filter(NodeView::running).map(NodeView::node).toList();
        try (AdminSession session = AdminSession.connect(cluster.handle())) {
            return Digests.markAndCompare(session, cluster, running, LIMITS.digests());
        }
    }
}
