package io.berth.ops.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.client.DigestMarkInfo;
import io.berth.ops.local.NodeView;
import java.util.List;
import org.junit.jupiter.api.Test;

class DigestsTest {
    private static final DigestMarkInfo MARK = new DigestMarkInfo(1, 7, 11, 13);
    private static final NodeView AT_MARK = node(true, 512, 11, 13);

    @Test
    void shouldHoldWhenEveryNodeHasTheDigestsOfTheMark() {
        assertTrue(Digests.allEqual(List.of(AT_MARK, AT_MARK), MARK));
    }

    @Test
    void shouldNotHoldWhenADigestDiffers() {
        assertFalse(Digests.allEqual(List.of(AT_MARK, node(true, 512, 12, 13)), MARK));
        assertFalse(Digests.allEqual(List.of(AT_MARK, node(true, 512, 11, 14)), MARK));
    }

    @Test
    void shouldNotHoldWhileANodeIsAtAnotherPosition() {
        assertFalse(Digests.allEqual(List.of(AT_MARK, node(true, 480, 11, 13)), MARK));
    }

    @Test
    void shouldNotHoldWithAnOlderMark() {
        final DigestMarkInfo later = new DigestMarkInfo(1, 8, 21, 23);

        assertFalse(Digests.allEqual(List.of(AT_MARK, AT_MARK), later));
    }

    @Test
    void shouldNotHoldWhenANodeIsDown() {
        assertFalse(Digests.allEqual(List.of(AT_MARK, node(false, 512, 11, 13)), MARK));
    }

    @Test
    void shouldNotHoldWithoutAMarkedPosition() {
        assertFalse(Digests.allEqual(List.of(), MARK));
        assertFalse(Digests.allEqual(List.of(node(true, 0, 11, 13)), MARK));
    }

    @Test
    void shouldTellANodeThatShowsNothingFromOneThatDiffers() {
        assertEquals(
                "digests are equal on all nodes",
                Digests.describe(List.of(AT_MARK, node(1, true, 512, 11, 13))));
        assertEquals(
                "digests are equal on node 0, node 2; down: node 1",
                Digests.describe(
                        List.of(AT_MARK, node(1, false, -1, 0, 0), node(2, true, 512, 11, 13))));
        assertEquals(
                "digests are shown by node 0 alone; behind in the Raft log: node 1",
                Digests.describe(List.of(AT_MARK, node(1, true, 480, 9, 9))));
        assertEquals(
                "digests are NOT equal on node 0, node 1, at one log position",
                Digests.describe(List.of(AT_MARK, node(1, true, 512, 11, 14))));
        assertEquals(
                "no node has published digests yet",
                Digests.describe(List.of(node(0, true, -1, 0, 0))));
    }

    private static NodeView node(
            final boolean running, final long position, final long rolling, final long structural) {
        return node(0, running, position, rolling, structural);
    }

    private static NodeView node(
            final int node,
            final boolean running,
            final long position,
            final long rolling,
            final long structural) {
        return new NodeView(
                node,
                running,
                "FOLLOWER",
                1,
                position,
                position,
                7,
                rolling,
                structural,
                0,
                0,
                -1,
                0,
                1,
                1,
                1);
    }
}
