package io.berth.worker.spare;

import static io.berth.worker.spare.SparePolicy.FIRST_PAUSE_NS;
import static io.berth.worker.spare.SparePolicy.KEPT_NS;
import static io.berth.worker.spare.SparePolicy.MAX_KINDS;
import static io.berth.worker.spare.SparePolicy.QUIET_NS;
import static io.berth.worker.spare.SparePolicy.SPARE_MB;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SparePolicyTest {
    private static final int MEMORY_MB = 4_096;

    /** Close to the overflow, as a reading of the clock may be. */
    private long nowNs = Long.MAX_VALUE - QUIET_NS / 2;

    private final SparePolicy<String> policy = new SparePolicy<>(2, MEMORY_MB, nowNs);
    private final Map<String, Integer> held = new HashMap<>();

    @Test
    void shouldWantNothingUntilAKindIsUsed() {
        policy.onStart(null, 128, nowNs);
        policy.onStartOver(nowNs);
        nowNs += QUIET_NS;

        assertEquals("", refill());
        assertEquals(0, policy.untilDueNs(nowNs));
    }

    @Test
    void shouldGiveEveryKindOneSpareBeforeAnyGetsTwo() {
        policy.onUse("a", nowNs);
        policy.onUse("b", nowNs);

        assertEquals("baba", refill());
    }

    @Test
    void shouldRefillOnlyAfterStartsAndTheirFirstCalls() {
        policy.onStart("a", 128, nowNs);
        policy.onStart(null, 128, nowNs);
        policy.onStartOver(nowNs);
        nowNs += QUIET_NS;
        assertEquals("", refill());

        policy.onStartOver(nowNs);
        assertEquals("", refill());
        assertEquals(QUIET_NS, policy.untilDueNs(nowNs));

        nowNs += QUIET_NS;
        assertEquals("aa", refill());
        assertEquals(0, policy.untilDueNs(nowNs), "no timer runs while the kind has a sandbox");
    }

    @Test
    void shouldRefillBesideStartsIfCoresAreLeftOver() {
        policy.onStart("a", 128, nowNs);
        policy.onLoad(16_000, 2_999);
        assertEquals("", refill());

        policy.onLoad(16_000, 3_000);
        assertEquals("aa", refill());
    }

    @Test
    void shouldWaitForIdleCpu() {
        policy.onUse("a", nowNs);
        policy.onLoad(2_000, 249);
        assertEquals("", refill());

        policy.onLoad(200, 50);
        assertEquals("aa", refill());
    }

    @Test
    void shouldSpaceOutSparesOnABusyWorker() {
        policy.onStart("a", 128, nowNs);
        policy.onStartOver(nowNs);
        policy.onLoad(2_000, 1_332);
        nowNs += SparePolicy.BUSY_PAUSE_NS - 1;
        assertEquals("", refill());
        assertEquals("a", policy.nextRefill(kind -> 0, ++nowNs));

        policy.onSpareStarted(nowNs);
        assertEquals("", refill());
        policy.onLoad(2_000, 1_333);
        assertEquals("aa", refill());
    }

    @Test
    void shouldGiveMemoryToSandboxesAndTakeItBack() {
        policy.onUse("a", nowNs);
        policy.onUse("b", nowNs);
        final int largeMb = MEMORY_MB - 3 * SPARE_MB;
        final SparePolicy.Use large = policy.onStart(null, largeMb, nowNs);
        assertEquals(Map.of("a", 1, "b", 2), policy.targets(nowNs));

        policy.onStart("a", 2 * SPARE_MB, nowNs);
        assertEquals(Map.of("a", 1, "b", 0), policy.targets(nowNs));

        policy.onStart("a", 8 * SPARE_MB, nowNs);
        assertEquals(Map.of("a", 0, "b", 0), policy.targets(nowNs));

        policy.onEnd(large, largeMb, nowNs);
        assertEquals(Map.of("a", 2, "b", 2), policy.targets(nowNs));
    }

    @Test
    void shouldKeepOnlyTheMostRecentKinds() {
        for (int kind = 0; kind < MAX_KINDS; kind++) {
            policy.onUse("k" + kind, nowNs);
        }
        policy.onUse("k0", nowNs);
        policy.onUse("new", nowNs);

        assertEquals(MAX_KINDS, policy.targets(nowNs).size());
        assertTrue(policy.targets(nowNs).containsKey("k0"));
        assertFalse(policy.targets(nowNs).containsKey("k1"));
    }

    @Test
    void shouldForgetAKindSomeTimeAfterItsLastSandbox() {
        final SparePolicy.Use use = policy.onStart("a", 128, nowNs);
        policy.onStartOver(nowNs);
        nowNs += 2 * KEPT_NS;
        assertEquals(Map.of("a", 2), policy.targets(nowNs));

        policy.onEnd(use, 128, nowNs);
        assertEquals(KEPT_NS, policy.untilDueNs(nowNs));
        assertEquals(Map.of("a", 2), policy.targets(nowNs + KEPT_NS - 1));
        assertEquals(Map.of(), policy.targets(nowNs + KEPT_NS));
        assertEquals(0, policy.untilDueNs(nowNs + KEPT_NS));
    }

    @Test
    void shouldPauseLongerAfterEachFailureUntilASpareWorks() {
        policy.onStart("a", 128, nowNs);
        policy.onStartOver(nowNs - QUIET_NS);
        for (int failure = 0; failure < 70; failure++) {
            assertEquals(failure == 0, policy.onFailure("a", nowNs));
            final long pauseNs = FIRST_PAUSE_NS << Math.min(failure, 10);
            assertEquals(pauseNs, policy.untilDueNs(nowNs));
            assertNull(policy.nextRefill(kind -> 0, nowNs + pauseNs - 1));
            nowNs += pauseNs;
            assertEquals("a", policy.nextRefill(kind -> 0, nowNs));
        }

        policy.onSuccess("a", nowNs);
        assertTrue(policy.onFailure("a", nowNs));
        assertEquals(FIRST_PAUSE_NS, policy.untilDueNs(nowNs));
    }

    /** Returns the kinds of the spares that start now, in their order. */
    private String refill() {
        final String kind = policy.nextRefill(one -> held.getOrDefault(one, 0), nowNs);
        if (kind == null) {
            return "";
        }
        held.merge(kind, 1, Integer::sum);
        return kind + refill();
    }
}
