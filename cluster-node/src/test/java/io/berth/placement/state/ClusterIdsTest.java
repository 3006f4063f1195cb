package io.berth.placement.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class ClusterIdsTest {
    @Test
    void shouldLayOutEpochGenerationAndIndex() {
        final int lastIndex = ClusterIds.MAX_INDICES - 1;
        assertEquals(0x01_000000002_00003L, ClusterIds.of(1, 2, 3));
        assertEquals(3, ClusterIds.index(ClusterIds.of(1, 2, 3)));
        assertEquals(Long.MAX_VALUE, ClusterIds.of(127, ClusterIds.MAX_GENERATION, lastIndex));
        assertEquals(lastIndex, ClusterIds.index(Long.MAX_VALUE));
    }

    @Test
    void shouldOrderTokensByEpochThenCounter() {
        assertEquals(0x01_00000000000007L, ClusterIds.token(1, 7));
        assertTrue(ClusterIds.token(2, 1) > ClusterIds.token(1, (1L << 56) - 1));
    }
}
