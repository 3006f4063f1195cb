package io.berth.ops.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.ops.local.NodeView;
import java.util.List;
import org.junit.jupiter.api.Test;

class FeatureLevelsTest {
    private static NodeView node(
            final int node, final long inForce, final long next, final long newest) {
        return new NodeView(
                node, newest >= 0, "FOLLOWER", 1, 0, 0, 0, 0, 0, 0, 0, 0, 0, inForce, next, newest);
    }

    private static String describe(final NodeView... nodes) {
        return new FeatureLevels(List.of(nodes)).describe();
    }

    @Test
    void shouldNotTakeANodeThatStartsForAnOlderVersion() {
        assertEquals(
                "feature level unknown: the nodes are starting",
                describe(node(0, 0, 0, 6), node(1, 0, 0, 0)));
        assertEquals(
                "feature level 1; level 6 is not possible yet: node 1 is starting",
                describe(node(0, 1, 1, 6), node(1, 0, 0, 0)));
    }

    @Test
    void shouldSayWhetherTheNewestLevelIsPossibleAndWhyNotIfNot() {
        assertEquals("feature level 6", describe(node(0, 6, 6, 6), node(1, 6, 6, 6)));
        assertEquals(
                "feature level 1; level 6 is possible: berth policy set --feature-level 6",
                describe(node(0, 1, 1, 6), node(1, 1, 1, 6)));
        assertEquals(
                "feature level 2; level 6 is not possible yet: node 1 runs an older version",
                describe(node(0, 2, 2, 6), node(1, 2, 2, 2)));
        assertEquals(
                "feature level 1; level 6 is not possible yet: node 0 is not running",
                describe(node(0, -1, -1, -1), node(1, 1, 1, 6)));
        assertEquals(
                "feature level 2; level 6 takes effect with the next leader, at the latest when all nodes have been restarted",
                describe(node(0, 2, 6, 6), node(1, 2, 6, 6)));
    }

    @Test
    void shouldOfferTheHighestLevelThatAllNodesKnow() {
        assertEquals(
                "feature level 1; level 2 is possible: berth policy set --feature-level 2; level 6 is not possible yet: node 1 runs an older version",
                describe(node(0, 1, 1, 6), node(1, 1, 1, 2)));
    }
}
