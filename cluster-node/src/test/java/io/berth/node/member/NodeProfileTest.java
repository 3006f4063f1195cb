package io.berth.node.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NodeProfileTest {
    private static final int LONGEST_NAME_OF_THE_KERNEL = 15;

    @ParameterizedTest
    @ValueSource(
            strings = {
                NodeThreads.RECEIVER,
                NodeThreads.SENDER,
                NodeThreads.RECORDER,
                NodeThreads.CONSENSUS,
                NodeThreads.SERVICE
            })
    void shouldSpinWhereAMessagePasses(final String thread) {
        assertTrue(NodeProfile.LOW_LATENCY.spinningThreads(false).contains(thread));
        assertFalse(NodeProfile.DEV.spinningThreads(false).contains(thread));
        assertTrue(thread.length() <= LONGEST_NAME_OF_THE_KERNEL, thread);
    }

    @ParameterizedTest
    @ValueSource(strings = {NodeThreads.DRIVER, NodeThreads.ARCHIVE, NodeThreads.REPLAYER, "other"})
    void shouldParkWhereNoMessagePasses(final String thread) {
        assertFalse(NodeProfile.LOW_LATENCY.spinningThreads(false).contains(thread));
        assertTrue(thread.length() <= LONGEST_NAME_OF_THE_KERNEL, thread);
    }

    @Test
    void shouldWantACoreForEachThreadThatSpins() {
        assertEquals(5, NodeProfile.LOW_LATENCY.spinningThreads(false).size());
        assertEquals(2, NodeProfile.LOW_LATENCY.spinningThreads(true).size());
        assertEquals(0, NodeProfile.DEV.spinningThreads(true).size());
    }
}
