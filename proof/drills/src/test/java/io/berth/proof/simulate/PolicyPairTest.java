package io.berth.proof.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.schemas.protocol.KeepAlivePolicy;
import io.berth.schemas.protocol.PlacementPolicy;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PolicyPairTest {
    private static final PolicyPair BASE = PolicyPair.of("hybrid", "fixed");
    private static final String WANTED =
            " is not a policy (hybrid, least-loaded, random, pack, hash, previous, per-call, least-connections), a keep-alive (fixed, histogram,"
                    + " greedy-dual, lru) or policy/keep-alive";

    @Test
    void shouldTakeWhatAnItemLeavesOpenFromTheBase() {
        final List<String> labels =
                PolicyPair.list("random,lru,pack/greedy-dual, hybrid", BASE).stream()
                        .map(PolicyPair::label)
                        .toList();

        assertEquals(
                List.of("random/fixed", "hybrid/lru", "pack/greedy-dual", "hybrid/fixed"), labels);
    }

    @Test
    void shouldSayInOneLineWhatAnItemCanBe() {
        assertRefused("--compare 'best'" + WANTED, "random,best");
        assertRefused("--compare ''" + WANTED, "random,");
        assertRefused("--compare 'lru/random'" + WANTED, "lru/random");
        assertRefused("--compare 'random/fixed/lru'" + WANTED, "random/fixed/lru");
        assertRefused("--compare '/fixed'" + WANTED, "/fixed");
        assertRefused("--compare names hybrid/fixed twice ('fixed')", "hybrid,fixed");
    }

    private static void assertRefused(final String message, final String list) {
        final IllegalArgumentException failure =
                assertThrows(
                        IllegalArgumentException.class, () -> PolicyPair.list(list, BASE), list);
        assertEquals(message, failure.getMessage());
    }

    @Test
    void shouldGiveTheCellItsOwnPoliciesByCommandAndOnlyTheOthersFromOutside() {
        for (final PolicyChoice<PlacementPolicy> placement : PolicyChoice.PLACEMENTS) {
            for (final PolicyChoice<KeepAlivePolicy> keepAlive : PolicyChoice.KEEP_ALIVES) {
                final PolicyPair pair = new PolicyPair(placement, keepAlive);
                final boolean isCells = placement.ofCell() != null;
                assertEquals(isCells, pair.simulated().placement() == null, pair.label());
                assertEquals(
                        keepAlive == PolicyChoice.LRU,
                        pair.simulated().evictsLeastRecentlyUsed(),
                        pair.label());
                if (isCells) {
                    assertEquals(placement.ofCell(), pair.settings().placement());
                }
                if (keepAlive != PolicyChoice.LRU) {
                    assertEquals(keepAlive.ofCell(), pair.settings().keepAlive());
                }
            }
        }
    }

    @Test
    void shouldKnowEveryPolicyOfTheCell() {
        final Set<PlacementPolicy> known = EnumSet.allOf(PlacementPolicy.class);
        known.remove(PlacementPolicy.SBE_UNKNOWN);
        known.remove(PlacementPolicy.NULL_VAL);
        for (final PolicyChoice<PlacementPolicy> placement : PolicyChoice.PLACEMENTS) {
            known.remove(placement.ofCell());
        }
        assertEquals(Set.of(), known);
    }

    @Test
    void shouldFindEveryNameThatItLists() {
        for (final String label : PolicyChoice.labels(PolicyChoice.PLACEMENTS).split(", ")) {
            assertEquals(label, PolicyChoice.find(PolicyChoice.PLACEMENTS, label).label());
            assertNull(
                    PolicyChoice.find(PolicyChoice.KEEP_ALIVES, label), "a name means one thing");
        }
        for (final String label : PolicyChoice.labels(PolicyChoice.KEEP_ALIVES).split(", ")) {
            assertEquals(label, PolicyChoice.find(PolicyChoice.KEEP_ALIVES, label).label());
        }
        assertTrue(PolicyChoice.labels(PolicyChoice.PLACEMENTS).contains("least-loaded"));
    }
}
