package io.berth.ops.cluster;

import static io.berth.testing.Texts.assertHas;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.berth.errors.Failure;
import io.berth.errors.UserError;
import io.berth.ops.local.NodeView;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A cluster is written with one letter for each node, as {@link #view} defines them. */
class QuorumTest {
    private static final long POSITION = 1L << 30;

    @ParameterizedTest
    @CsvSource({"LFF, 0", "LFF, 2", "LF-, 2", "LFb, 2", "LFFF-, 0", "LFd, 0"})
    void shouldSpareANodeWhileTheOthersAreAHealthyMajority(final String nodes, final int node) {
        assertDoesNotThrow(() -> quorum(nodes).requireWithout(node, "act"));
    }

    @ParameterizedTest
    @CsvSource({
        "L, 0, only node",
        "LF, 1, no majority",
        "LF-, 0, node 2 is down",
        "LF-, 1, node 2 is down",
        "LFb, 0, node 2 lags behind",
        "LFt, 1, node 2 is not following",
        "LFF--, 1, node 3 is down; node 4 is down",
        "FFF, 0, no leader"
    })
    void shouldRefuseToEndangerTheMajority(
            final String nodes, final int node, final String reason) {
        assertHas(
                assertThrows(Failure.class, () -> quorum(nodes).requireWithout(node, "act"))
                        .getMessage(),
                reason);
    }

    @ParameterizedTest
    @CsvSource({"LFF, 1", "FLF, 2", "FFL, 0", "LdF, 2", "Lb-FF, 3"})
    void shouldChooseTheNextFitFollower(final String nodes, final int successor) {
        assertEquals(successor, quorum(nodes).successor());
    }

    @Test
    void shouldSayWhyNoFollowerCanTakeOver() {
        assertHas(
                assertThrows(Failure.class, quorum("Ld-")::successor).getMessage(),
                "node 1 has too little disk space",
                "node 2 is down");
    }

    @Test
    void shouldListTheNodesIfOneIsUnknown() {
        assertHas(
                assertThrows(UserError.class, () -> quorum("LFF").node(3)).getMessage(),
                "no node 3",
                "0, 1, 2");
    }

    private static Quorum quorum(final String nodes) {
        return new Quorum(
                IntStream.range(0, nodes.length())
                        .mapToObj(id -> view(id, nodes.charAt(id)))
                        .toList(),
                id -> "node " + id + " is down");
    }

    private static NodeView view(final int id, final char kind) {
        final boolean isRunning = kind != '-';
        final String role = kind == 'L' ? "LEADER" : "FOLLOWER";
        final long term = kind == 't' ? 1 : 2;
        final long committed =
                POSITION - Quorum.LAG_BYTES * (kind == 'b' ? 2 : kind == 'L' ? 0 : 1);
        final long diskLevel = kind == 'd' ? 2 : 0;
        return new NodeView(
                id, isRunning, role, term, committed, 0, 0, 0, 0, 0, 0, 0, diskLevel, 5, 5, 5);
    }
}
