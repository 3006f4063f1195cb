package io.berth.ops.cluster;

import io.berth.errors.Errors;
import io.berth.ops.local.CounterFile;
import io.berth.ops.local.NodeView;
import io.berth.placement.view.ClusterOverview;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * A cluster's status at one moment, read from the nodes' control services. Reading it needs no
 * session and writes no Raft log entry.
 *
 * @param leader the leader, or null if there is none.
 * @param cell the leader's overview, or null if it is unavailable.
 */
public record ClusterSurvey(
        Instant time,
        List<NodeView> nodes,
        NodeView leader,
        ClusterOverview cell,
        List<String> problems) {

    /** Queries all nodes. A node that does not respond is listed in {@link #problems}. */
    public static ClusterSurvey at(final RemoteCluster cluster) {
        final Map<Integer, CounterFile> counters = cluster.counters();
        final List<NodeView> nodes = new ArrayList<>();
        counters.forEach((id, its) -> nodes.add(NodeView.of(id, its != CounterFile.NONE, its)));
        final NodeView leader =
                nodes.stream()
                        .filter(NodeView::isLeader)
                        .max(Comparator.comparingLong(NodeView::term))
                        .orElse(null);
        final List<String> problems = new ArrayList<>();
        ClusterOverview cell = null;
        if (leader == null) {
            problems.add("the cluster has no leader, so no calls are placed");
        } else {
            try {
                cell = cluster.overview(leader.node());
            } catch (final IOException ex) {
                problems.add(
                        "the leader does not report the cluster's status: " + Errors.reason(ex));
            }
            final CounterFile its = counters.get(leader.node());
            if (its.labelled("berth-proven-back").orElse(0) > 0
                    || its.labelled("berth-cell-held").orElse(0) > 0) {
                problems.add("the state was restored or has regressed: see 'berth cluster status'");
            }
        }
        for (final NodeView node : nodes) {
            if (node.running()) {
                problemsOf(
                        node,
                        leader,
                        counters.get(node.node()),
                        line -> problems.add("node " + node.node() + " " + line));
            } else {
                problems.add(cluster.whyDown(node.node()));
            }
        }
        return new ClusterSurvey(Instant.now(), nodes, leader, cell, problems);
    }

    private static void problemsOf(
            final NodeView node,
            final NodeView leader,
            final CounterFile counters,
            final Consumer<String> problems) {
        if (leader != null && !node.isSettled()) {
            problems.accept("is not following the leader yet");
        } else if (leader != null
                && leader.commitPosition() - node.commitPosition() > Quorum.LAG_BYTES) {
            problems.accept(
                    "lags by "
                            + (leader.commitPosition() - node.commitPosition() >> 20)
                            + " MiB of the Raft log");
        }
        if (node.diskLevel() > 0) {
            problems.accept("has only " + (node.diskFree() >> 20) + " MiB free on its disk");
        }
        if (node.internalErrors() > 0) {
            problems.accept("had internal errors: see its log");
        }
        final long intervalS = counters.labelled("berth-backup-interval").orElse(0);
        final long newestS = counters.labelled("berth-backup-time").orElse(0);
        final boolean hasTried =
                newestS > 0 || counters.labelled("berth-backup-failures").orElse(0) > 0;
        if (intervalS > 0 && hasTried && Instant.now().getEpochSecond() - newestS > 2 * intervalS) {
            problems.accept("has no recent backup: see its log");
        }
    }
}
