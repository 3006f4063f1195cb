package io.berth.node.repair;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DigestWatchTest {
    private static final Map<String, Long> OWN = Map.of("rolling-64", 1L, "rolling-128", 2L);

    @Test
    void shouldBeOutvotedOnlyByAMajorityThatAgreesAtOnePosition() {
        final Map<String, Long> other = Map.of("rolling-128", 3L, "rolling-192", 4L);

        assertEquals("rolling-128", DigestWatch.outvoted(OWN, List.of(other, other), 2));
        assertNull(DigestWatch.outvoted(OWN, List.of(other), 2));
        assertNull(DigestWatch.outvoted(OWN, List.of(other, OWN), 2));
        assertNull(DigestWatch.outvoted(OWN, List.of(other, Map.of("rolling-128", 5L)), 2));
        assertNull(DigestWatch.outvoted(OWN, List.of(other, other, OWN, Map.of()), 3));
    }

    @Test
    void shouldBeConfirmedOnlyByAMajorityThatHasEveryDigest() {
        assertTrue(DigestWatch.isConfirmed(OWN, List.of(OWN), 2));
        assertFalse(DigestWatch.isConfirmed(OWN, List.of(OWN), 3));
        assertFalse(DigestWatch.isConfirmed(OWN, List.of(Map.of("rolling-64", 1L)), 2));
        assertFalse(
                DigestWatch.isConfirmed(
                        OWN, List.of(Map.of("rolling-64", 1L, "rolling-128", 3L)), 2));
    }
}
