package io.berth.ops.cluster;

import io.berth.client.ClusterHandle;
import io.berth.node.control.NodeControl;
import io.berth.ops.Await;
import io.berth.ops.local.CounterFile;
import io.berth.ops.local.LocalCluster;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** The nodes of a cell as tools see them: a {@link LocalCluster} or a {@link RemoteCluster}. */
public interface ClusterNodes {
    /** Where clients reach the nodes: {@code 0=host:port,1=host:port,…}. */
    String ingress();

    /** Returns the nodes' addresses and the key with which the command logs in. */
    ClusterHandle handle();

    /** Member ids, ascending. */
    List<Integer> ids();

    /** The counters of one node now; none where it is down. */
    CounterFile counters(int node);

    /** What the counters of one node say now. */
    NodeView view(int node);

    /** What only that node can do. */
    NodeControl control(int node);

    /** Ends a node and has it started again; returns when the former one is gone. */
    void restart(int node, Duration grace, Consumer<String> lines);

    /**
     * Waits until a node leads.
     *
     * @throws CheckFailed when none does in time.
     */
    int awaitLeader(Duration limit);

    /** Throws the last words of a node that is known to have ended for good. */
    default void failIfEnded(final int node) {}

    /** One line on a node that is down. */
    default String whyDown(final int node) {
        return "node " + node + " is not running";
    }

    /** Waits for a condition on the nodes. @return whether it holds. */
    default boolean await(final Duration limit, final BooleanSupplier condition) {
        return Await.until(limit, condition);
    }

    /** What the counters of each node say now. */
    default List<NodeView> views() {
        return ids().stream().map(this::view).toList();
    }

    /** The highest committed position that any node knows. */
    default long committed() {
        return views().stream().mapToLong(NodeView::commitPosition).max().orElse(0);
    }

    /** The newest leadership term that any node knows. */
    default long newestTerm() {
        return views().stream().mapToLong(NodeView::term).max().orElse(0);
    }

    /**
     * Whether a node leads or follows, in the newest term, with at least this much of the log. One
     * that was stopped still believes in its old term at first.
     */
    default boolean isCaughtUp(final int node, final long position) {
        final NodeView view = view(node);
        return view.isSettled() && view.commitPosition() >= position && view.term() >= newestTerm();
    }

    /**
     * The node that leads now; empty while none does. With two that say so, the one of the newer
     * term.
     */
    default OptionalInt leader() {
        return views().stream()
                .filter(NodeView::isLeader)
                .max(Comparator.comparingLong(NodeView::term))
                .map(view -> OptionalInt.of(view.node()))
                .orElse(OptionalInt.empty());
    }
}
