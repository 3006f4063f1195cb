package io.berth.ops.cluster;

import io.berth.errors.Errors;
import io.berth.errors.Failure;
import io.berth.node.control.ControlClient;
import io.berth.ops.local.ClusterNodes;
import io.berth.ops.local.NodeView;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Moves the leadership and restarts single nodes, but never at the cost of the majority. */
public final class NodeMaintenance {
    private static final Duration ELECTION_LIMIT = Duration.ofSeconds(30);

    private final ClusterNodes cluster;
    private final Consumer<String> progress;

    /** The nodes' control services, which a local cluster has too. */
    private RemoteCluster services;

    public NodeMaintenance(final ClusterNodes cluster, final Consumer<String> progress) {
        this.cluster = cluster;
        this.progress = progress;
    }

    /** Runs a step, and adds the longest time without a decision to its report as {@code gapMs}. */
    public Map<String, Object> withGap(final Supplier<Map<String, Object>> step) {
        quorum().leader();
        try (DecisionProbe probe = new DecisionProbe(cluster.handle(), ELECTION_LIMIT)) {
            final Map<String, Object> report = step.get();
            report.put("gapMs", probe.longestMs());
            progress.accept(
                    "gap: the longest wait for a decision was " + report.get("gapMs") + " ms");
            return report;
        }
    }

    /**
     * Moves the leadership, unless the wanted node has it already.
     *
     * @param wanted the successor, or null to choose one.
     */
    public Map<String, Object> stepDown(final Integer wanted) {
        final Quorum quorum = quorum();
        final NodeView leader = quorum.leader();
        NodeView elected = leader;
        if (wanted != null && quorum.node(wanted) == leader) {
            progress.accept("node " + wanted + " is the leader already");
        } else {
            quorum.requireWithout(leader.node(), "let node " + leader.node() + " step down");
            final int successor = wanted == null ? quorum.successor() : wanted;
            final String unfit = quorum.whyUnfit(quorum.node(successor));
            if (!unfit.isEmpty()) {
                throw new Failure("refusing to hand over the leadership: " + unfit);
            }
            order(quorum, successor);
            elected = awaitElection(quorum);
            progress.accept(
                    "node %s has stepped down, and node %s leads in term %s"
                            .formatted(leader.node(), elected.node(), elected.term()));
            if (elected.node() == leader.node() || wanted != null && elected.node() != wanted) {
                throw new Failure(
                        "node "
                                + elected.node()
                                + " has won the election instead of node "
                                + successor
                                + "; see 'berth cluster status', and try again");
            }
        }
        return report(leader, elected);
    }

    /**
     * Checks that the cluster can do without a node, and moves the leadership if that node has it.
     */
    public Map<String, Object> spare(final int node, final Integer successor) {
        cluster.eventStore().ifPresent(endpoints -> requireStoreWithout(endpoints, node));
        final Quorum quorum = quorum();
        if (quorum.node(node) == quorum.leader()) {
            return stepDown(successor);
        }
        quorum.requireWithout(node, "do without node " + node);
        progress.accept("node " + node + " is not the leader, and the other nodes are a majority");
        return report(quorum.leader(), quorum.leader());
    }

    /** A node's host also has the event store's member with the same ID. */
    private void requireStoreWithout(final String endpoints, final int node) {
        final List<NodeView> members =
                RemoteCluster.ofEventStore(endpoints, cluster.handle()).views();
        if (members.stream().noneMatch(member -> member.node() == node)) {
            return;
        }
        if (members.size() == 1) {
            progress.accept(
                    "warning: the event store's only member has this node's ID, and events wait while it is down");
        } else if (members.stream()
                        .filter(member -> member.node() != node && member.isSettled())
                        .count()
                <= members.size() / 2) {
            throw new Failure(
                    "refusing to do without node "
                            + node
                            + ", because the other members of the event store are no majority; see 'berth cluster status'");
        }
    }

    private static Map<String, Object> report(final NodeView leader, final NodeView elected) {
        final Map<String, Object> report = new LinkedHashMap<>();
        report.put("formerLeader", leader.node());
        report.put("leader", elected.node());
        report.put("term", elected.term());
        return report;
    }

    /** Restarts a node, or starts a local one that is down. A leader steps down first. */
    public Map<String, Object> restart(final int node, final RollingRestart.Limits limits) {
        final Quorum quorum = quorum();
        final NodeView view = quorum.node(node);
        quorum.requireWithout(node, "restart node " + node);
        if (!view.running() && cluster instanceof RemoteCluster) {
            throw new Failure(
                    cluster.whyDown(node)
                            + "; start it on its host, with 'systemctl start berth-node'");
        }
        if (view.isLeader()) {
            stepDown(null);
            quorum().requireWithout(node, "restart node " + node);
        }
        final Map<String, Object> report =
                new RollingRestart(cluster, limits, progress)
                        .restart(
                                node,
                                quorum.views().stream()
                                        .filter(one -> one.node() == node || one.isSettled())
                                        .map(NodeView::node)
                                        .toList());
        report.put("role", view.role());
        report.put("leader", cluster.awaitLeader(ELECTION_LIMIT));
        return report;
    }

    private Quorum quorum() {
        return new Quorum(cluster.views(), cluster::whyDown);
    }

    private void order(final Quorum quorum, final int successor) {
        if (services == null) {
            services =
                    cluster instanceof RemoteCluster remote
                            ? remote
                            : RemoteCluster.connect(cluster.handle(), ELECTION_LIMIT);
        }
        int asked = quorum.leader().node();
        try {
            for (final NodeView view : quorum.views()) {
                asked = view.node();
                if (view.isSettled()) {
                    services.node(asked).client().preferLeader(successor);
                }
            }
            asked = quorum.leader().node();
            services.node(asked).client().stepDown(quorum.leader().term(), successor);
        } catch (final IOException ex) {
            withdrawPreferences(quorum);
            throw new Failure(
                    "the leadership was not handed over: node " + asked + ": " + Errors.reason(ex),
                    ex);
        }
    }

    /** A preference that remained would delay the election if the leader died now. */
    private void withdrawPreferences(final Quorum quorum) {
        for (final NodeView view : quorum.views()) {
            try {
                if (view.isSettled()) {
                    services.node(view.node()).client().preferLeader(ControlClient.NO_SUCCESSOR);
                }
            } catch (final IOException ignored) {
                // The preference lapses by itself.
            }
        }
    }

    /**
     * Waits until every node that took part follows the new leader, so that another step may begin.
     */
    private NodeView awaitElection(final Quorum before) {
        final long term = before.leader().term();
        if (!cluster.await(
                ELECTION_LIMIT,
                () ->
                        cluster.views().stream()
                                .allMatch(
                                        view ->
                                                !before.node(view.node()).isSettled()
                                                        || view.isSettled()
                                                                && view.term() > term))) {
            throw new Failure(
                    "not all nodes have completed the election after "
                            + ELECTION_LIMIT.toSeconds()
                            + " s; see 'berth cluster status'");
        }
        return quorum().leader();
    }
}
