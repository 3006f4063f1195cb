package io.berth.ops.cluster;

import io.berth.ops.local.NodeView;
import io.berth.placement.state.FeatureLevel;
import java.util.List;

/** Reports a cluster's feature level and what prevents raising it. */
public final class FeatureLevels {
    private final List<NodeView> nodes;

    public FeatureLevels(final List<NodeView> nodes) {
        this.nodes = nodes;
    }

    /** Returns the active feature level, or -1 if no node reports one. */
    long inForce() {
        return nodes.stream().mapToLong(NodeView::featureLevel).max().orElse(-1);
    }

    /** Returns why the cluster cannot be raised to this level, or null if it can. */
    public String obstacle(final int level) {
        for (final NodeView node : nodes) {
            if (node.newestFeatureLevel() <= 0) {
                return "node "
                        + node.node()
                        + (node.running() ? " is starting" : " is not running");
            }
            if (node.newestFeatureLevel() < level) {
                return "node " + node.node() + " runs an older version";
            }
        }
        return null;
    }

    public String describe() {
        final long inForce = inForce();
        if (inForce < 0) {
            return "feature level unknown: no node is running";
        }
        if (inForce == 0) {
            return "feature level unknown: the nodes are starting";
        }
        final String text = "feature level " + inForce;
        final long next = nodes.stream().mapToLong(NodeView::nextFeatureLevel).max().orElse(-1);
        if (next > inForce) {
            return text + "; " + takesForce(next);
        }
        if (inForce >= FeatureLevel.NEWEST) {
            return text;
        }
        int possible = FeatureLevel.NEWEST;
        while (possible > inForce && obstacle(possible) != null) {
            possible--;
        }
        final String advice =
                possible > inForce
                        ? "; level %s is possible: berth policy set --feature-level %<s"
                                .formatted(possible)
                        : "";
        final String blocked =
                possible < FeatureLevel.NEWEST
                        ? "; level %s is not possible yet: %s"
                                .formatted(FeatureLevel.NEWEST, obstacle(FeatureLevel.NEWEST))
                        : "";
        return text + advice + blocked;
    }

    private static String takesForce(final long level) {
        return ("level %s takes effect with the next leader, at the latest when all nodes have been restarted")
                .formatted(level);
    }
}
