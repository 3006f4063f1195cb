package io.berth.worker.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

/** How a worker estimates a call from runs that compute all the time. */
class FunctionUseTest {
    private static final long MS = 1_000_000;
    private static final long BRIEF_NS = MS / 10;

    private final FunctionUse use = new FunctionUse(1, 1);
    private long nowNs;

    private void runBriefCalls() {
        for (int i = 0; i < 400; i++) {
            use.began(nowNs);
            use.ended(nowNs + BRIEF_NS, nowNs);
            nowNs += BRIEF_NS;
        }
        use.sampled(400 * BRIEF_NS, 0);
    }

    private void endRoundDuringARunOf(final long ageNs) {
        use.began(nowNs);
        nowNs += ageNs;
        use.sampled(ageNs, 0);
        use.endRound(nowNs);
    }

    @Test
    void shouldNotLetOneDelayedRunOutweighManyBriefOnes() {
        runBriefCalls();

        endRoundDuringARunOf(4 * MS);

        assertEquals(BRIEF_NS, use.callRunNs, BRIEF_NS / 5.0);
    }

    @Test
    void shouldBelieveALongRunAtOnceIfNoOtherHasEndedInItsRound() {
        runBriefCalls();
        use.endRound(nowNs);

        endRoundDuringARunOf(250 * MS);

        assertEquals(250 * MS, use.callRunNs, MS);
    }
}
