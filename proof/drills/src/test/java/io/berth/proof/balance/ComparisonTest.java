package io.berth.proof.balance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.proof.balance.Comparison.Bound;
import java.util.List;
import org.junit.jupiter.api.Test;

class ComparisonTest {
    private static Comparison of(final double[] berth, final double[] peer, final Bound bound) {
        return Comparison.of(Part.MIX, "case", "unit", "peer", berth, peer, bound);
    }

    @Test
    void shouldJudgeTheMedianOfTheRoundsRatios() {
        final double[] berth = {90, 10, 400};
        final double[] peer = {100, 200, 400};
        final Comparison comparison = of(berth, peer, Bound.atLeast(0.9));
        assertEquals(
                List.of(90.0, 200.0, 0.9),
                List.of(comparison.berth(), comparison.reference(), comparison.ratio()));
        assertTrue(comparison.isMet());
        assertFalse(of(berth, peer, Bound.atLeast(0.91)).isMet());
        assertFalse(of(berth, peer, Bound.atMost(0.89)).isMet());
    }

    @Test
    void shouldMeetNoTargetIfASideCompletedNoCall() {
        final double[] none = {0};
        final double[] some = {5};
        assertFalse(of(none, some, Bound.atMost(2)).isMet());
        assertFalse(of(some, none, Bound.atLeast(1)).isMet());
        assertNull(of(some, none, Bound.atLeast(1)).toMap().get("ratio"));
    }
}
