package io.berth.ops.cluster;

import io.berth.client.DigestMarkInfo;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.local.ClusterNodes;
import io.berth.ops.local.NodeView;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Compares the state digests of all nodes at one Raft log position (rule 37). */
public final class Digests {
    /** The message for reports when {@link #markAndCompare} returns false. */
    public static final String NOT_SHOWN_EQUAL = "not all nodes have shown equal digests in time";

    private Digests() {}

    /**
     * Logs a digest mark and waits for the nodes to publish their digests at that position. Returns
     * true only if all nodes are running and publish equal digests in time.
     */
    public static boolean markAndCompare(
            final AdminSession cell, final ClusterNodes cluster, final Duration limit) {
        return markAndCompare(cell, cluster, cluster.ids(), limit);
    }

    /** Compares only the nodes with these IDs. */
    public static boolean markAndCompare(
            final AdminSession cell,
            final ClusterNodes cluster,
            final List<Integer> ids,
            final Duration limit) {
        final DigestMarkInfo mark = cell.markDigest();
        return cluster.await(
                limit,
                () ->
                        allEqual(
                                cluster.views().stream()
                                        .filter(view -> ids.contains(view.node()))
                                        .toList(),
                                mark));
    }

    /**
     * Summarises the nodes' digests. A node that has published none does not count as differing.
     */
    static String describe(final List<NodeView> views) {
        final long newest =
                views.stream()
                        .filter(NodeView::running)
                        .mapToLong(NodeView::digestPosition)
                        .max()
                        .orElse(0);
        if (newest <= 0) {
            return "no node has published digests yet";
        }
        final Map<Boolean, List<NodeView>> running =
                views.stream()
                        .filter(NodeView::running)
                        .collect(
                                Collectors.partitioningBy(view -> view.digestPosition() == newest));
        final List<NodeView> shown = running.get(true);
        final NodeView first = shown.get(0);
        final StringBuilder line = new StringBuilder("digests are ");
        if (!shown.stream().allMatch(view -> isSame(view, first))) {
            line.append("NOT equal on ").append(names(shown)).append(", at one log position");
        } else if (shown.size() == 1) {
            line.append("shown by ").append(names(shown)).append(" alone");
        } else {
            line.append("equal on ")
                    .append(shown.size() == views.size() ? "all nodes" : names(shown));
        }
        final List<NodeView> down = views.stream().filter(view -> !view.running()).toList();
        if (!down.isEmpty()) {
            line.append("; down: ").append(names(down));
        }
        if (!running.get(false).isEmpty()) {
            line.append("; behind in the Raft log: ").append(names(running.get(false)));
        }
        return line.toString();
    }

    private static String names(final List<NodeView> views) {
        return views.stream().map(view -> "node " + view.node()).collect(Collectors.joining(", "));
    }

    private static boolean isSame(final NodeView view, final NodeView other) {
        return view.digestPosition() == other.digestPosition()
                && view.digestEntries() == other.digestEntries()
                && view.rollingDigest() == other.rollingDigest()
                && view.structuralDigest() == other.structuralDigest();
    }

    /** Accepts any mark at or after the acknowledged one, because a retry may log a second mark. */
    static boolean allEqual(final List<NodeView> views, final DigestMarkInfo mark) {
        if (views.isEmpty()) {
            return false;
        }
        final NodeView first = views.get(0);
        return first.digestPosition() > 0
                && first.digestEntries() >= mark.entries()
                && views.stream().allMatch(view -> view.running() && isSame(view, first));
    }
}
