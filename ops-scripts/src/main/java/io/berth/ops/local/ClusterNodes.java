package io.berth.ops.local;

import io.berth.client.ClusterHandle;
import io.berth.concurrent.Await;
import io.berth.node.control.NodeControl;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Access to a cluster's nodes: a {@link LocalCluster} or a {@link RemoteCluster}. */
public interface ClusterNodes {
    /** Returns the nodes' client endpoints as {@code 0=host:port,1=host:port,…}. */
    String ingress();

    /** Returns the nodes' addresses and the key with which the command logs in. */
    ClusterHandle handle();

    /** Returns the event store's endpoints in the form of {@link #ingress}, if there is one. */
    Optional<String> eventStore();

    /** Returns the member IDs in ascending order. */
    List<Integer> ids();

    /** Returns a node's current counters, which are empty if the node is down. */
    CounterFile counters(int node);

    NodeView view(int node);

    NodeControl control(int node);

    /** Restarts a node. Returns once the previous instance has stopped. */
    void restart(int node, Duration grace, Consumer<String> lines);

    /** Returns the leader's ID once there is a leader. Throws {@link Failure} on timeout. */
    int awaitLeader(Duration limit);

    /** Throws with the node's last log line if the node is known to have exited. */
    default void failIfEnded(final int node) {}

    default String whyDown(final int node) {
        return "node " + node + " is not running";
    }

    /** Polls a condition on the nodes. Returns false on timeout. */
    default boolean await(final Duration limit, final BooleanSupplier condition) {
        return Await.until(limit, condition);
    }

    default List<NodeView> views() {
        return ids().stream().map(this::view).toList();
    }

    /** Returns the highest commit position of any node. */
    default long committed() {
        return views().stream().mapToLong(NodeView::commitPosition).max().orElse(0);
    }

    default long newestTerm() {
        return views().stream().mapToLong(NodeView::term).max().orElse(0);
    }

    /**
     * Returns whether the node is leader or follower in the newest term and has committed up to the
     * position. The term matters because a node that was stopped reports its old term at first.
     */
    default boolean isCaughtUp(final int node, final long position) {
        final NodeView view = view(node);
        return view.isSettled() && view.commitPosition() >= position && view.term() >= newestTerm();
    }

    /** Returns the leader, if any. If two nodes claim the role, the newer term wins. */
    default OptionalInt leader() {
        return views().stream()
                .filter(NodeView::isLeader)
                .max(Comparator.comparingLong(NodeView::term))
                .map(view -> OptionalInt.of(view.node()))
                .orElse(OptionalInt.empty());
    }
}
