package io.berth.ops.cluster;

import io.berth.errors.Failure;
import io.berth.errors.UserError;
import io.berth.ops.local.NodeView;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;

/**
 * Decides, from one look at the nodes, whether the cluster can spare one of them.
 *
 * @param whyDown describes a node that is not running.
 */
record Quorum(List<NodeView> views, IntFunction<String> whyDown) {
    /** The tolerated follower lag. A busy log grows between the queries to different nodes. */
    static final long LAG_BYTES = 8 << 20;

    /** Returns the leader, or throws if there is none. */
    NodeView leader() {
        return views.stream()
                .filter(NodeView::isLeader)
                .max(Comparator.comparingLong(NodeView::term))
                .orElseThrow(
                        () ->
                                new Failure(
                                        "the cluster has no leader: see 'berth cluster status', and start the nodes that are down; in a local cluster, 'berth cluster start' does that"));
    }

    /** Returns a node, or throws if the cluster has none with this ID. */
    NodeView node(final int id) {
        return views.stream()
                .filter(view -> view.node() == id)
                .findFirst()
                .orElseThrow(
                        () ->
                                new UserError(
                                        "the cluster has no node "
                                                + id
                                                + "; its nodes are "
                                                + views.stream()
                                                        .map(view -> String.valueOf(view.node()))
                                                        .collect(Collectors.joining(", "))));
    }

    /**
     * Throws unless the other nodes are a healthy majority. {@code what} is what would be refused.
     */
    void requireWithout(final int id, final String what) {
        if (views.size() == 1) {
            throw new Failure("refusing to " + what + ": it is the cluster's only node");
        }
        final List<NodeView> others = views.stream().filter(view -> view.node() != id).toList();
        final List<String> faults =
                others.stream().map(this::faultOf).filter(fault -> !fault.isEmpty()).toList();
        if (others.size() - faults.size() <= views.size() / 2) {
            throw new Failure(
                    "refusing to "
                            + what
                            + ", because the other nodes are no majority"
                            + (faults.isEmpty() ? "" : ": " + String.join("; ", faults)));
        }
    }

    /** Returns the follower that is best suited to lead, or throws if none is. */
    int successor() {
        final int leader = leader().node();
        return views.stream()
                .filter(view -> view.node() != leader && whyUnfit(view).isEmpty())
                .min(
                        Comparator.comparingLong(NodeView::diskLevel)
                                .thenComparingInt(
                                        view ->
                                                Math.floorMod(
                                                        view.node() - leader, Integer.MAX_VALUE)))
                .orElseThrow(
                        () ->
                                new Failure(
                                        "no follower can take over: "
                                                + views.stream()
                                                        .filter(view -> view.node() != leader)
                                                        .map(this::whyUnfit)
                                                        .collect(Collectors.joining("; "))))
                .node();
    }

    /** Returns why the node cannot lead now, or an empty string. */
    String whyUnfit(final NodeView view) {
        final String fault = faultOf(view);
        return fault.isEmpty() && view.diskLevel() > 1
                ? "node " + view.node() + " has too little disk space"
                : fault;
    }

    /** Returns why the node does not count towards a majority, or an empty string. */
    private String faultOf(final NodeView view) {
        if (!view.running()) {
            return whyDown.apply(view.node());
        }
        if (!view.isSettled() || view.term() < leader().term()) {
            return "node " + view.node() + " is not following the leader yet";
        }
        return leader().commitPosition() - view.commitPosition() > LAG_BYTES
                ? "node " + view.node() + " lags behind in the Raft log"
                : "";
    }
}
