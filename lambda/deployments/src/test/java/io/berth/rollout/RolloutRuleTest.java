package io.berth.rollout;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.control.activity.CallStats;
import io.berth.control.requests.HttpStats;
import io.berth.rollout.RolloutRule.Verdict;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RolloutRuleTest {
    private static final RolloutRule RULE = new RolloutRule(0.02, 2);
    private static final int RUNS = 100;

    private static Verdict judge(final CallStats before, final CallStats after) {
        final Comparison both = new Comparison(before, after);
        return RULE.judge(both, both).verdict();
    }

    /** The rule is asked after each 200 calls, of which the new version gets 5 %. */
    @ParameterizedTest
    @CsvSource({
        "0,    50,  0,     50,  GOOD,      600",
        "0,    50,  0.2,   50,  WORSE,     200",
        "0,    50,  0.04,  50,  WORSE,     3000",
        "0,    50,  0.002, 50,  GOOD,      2500",
        "0.1,  50,  0.1,   50,  GOOD,      5000",
        "0.1,  50,  0.3,   50,  WORSE,     600",
        "1,    50,  1,     50,  UNDECIDED, 1000",
        "0.9,  1,   0,     50,  GOOD,      20",
        "0,    50,  0,     70,  GOOD,      600",
        "0,    50,  0,     400, WORSE,     30",
        "0,    0.2, 0,     4,   GOOD,      600"
    })
    void shouldReachTheRightVerdictInEverySeededRun(
            final double oldErrors,
            final double oldMs,
            final double newErrors,
            final double newMs,
            final Verdict expected,
            final int withinCalls) {
        for (int seed = 0; seed < RUNS; seed++) {
            final Random random = new Random(seed);
            CallStats before = CallStats.ZERO;
            CallStats after = CallStats.ZERO;
            Verdict verdict = Verdict.UNDECIDED;
            while (verdict == Verdict.UNDECIDED && after.invocations() < withinCalls) {
                before = before.plus(new ModelVersion(oldErrors, oldMs).run(190, random));
                after = after.plus(new ModelVersion(newErrors, newMs).run(10, random));
                verdict = judge(before, after);
            }
            assertEquals(
                    expected, verdict, "seed " + seed + " after " + after.invocations() + " calls");
        }
    }

    @Test
    void shouldKeepTheRiskOfBoundsThatAreConsultedAfterEveryTrial() {
        final Random random = new Random(1);
        final double risk = 0.2;
        int misses = 0;
        for (int run = 0; run < 2 * RUNS; run++) {
            boolean hasMissed = false;
            for (int trials = 1, events = 0; trials <= 200 && !hasMissed; trials++) {
                events += random.nextDouble() < 0.3 ? 1 : 0;
                final RateBounds bounds = RateBounds.of(events, trials, risk);
                hasMissed = bounds.low() > 0.3 || bounds.high() < 0.3;
            }
            misses += hasMissed ? 1 : 0;
        }

        assertTrue(misses > 0 && misses <= risk * 2 * RUNS, misses + " misses");
    }

    @Test
    void shouldDecideNothingFromFewCalls() {
        final Random random = new Random(1);
        final CallStats many = ModelVersion.HEALTHY.run(10_000, random);

        assertEquals(Verdict.UNDECIDED, judge(CallStats.ZERO, CallStats.ZERO));
        assertEquals(Verdict.UNDECIDED, judge(CallStats.ZERO, many));
        assertEquals(Verdict.UNDECIDED, judge(many, ModelVersion.failing(1).run(1, random)));
        assertEquals(Verdict.UNDECIDED, judge(many, ModelVersion.HEALTHY.run(500, random)));
    }

    @Test
    void shouldNotCondemnAVersionWhoseWorkersReportLaterThanTheFrontEnds() {
        final Random random = new Random(1);
        final HttpStats http = new HttpStats(10_000, 0, 500, 500, 0, new long[] {10_000});
        final Comparison both =
                new Comparison(
                        new Comparison.Conduct(ModelVersion.HEALTHY.run(10_000, random), http),
                        new Comparison.Conduct(ModelVersion.HEALTHY.run(1_000, random), http));
        assertNotEquals(Verdict.WORSE, RULE.judge(both, both).verdict());
        assertEquals(50, Comparison.failures(both.after()));
    }

    @Test
    void shouldCountFailedStartsAsErrors() {
        final CallStats starts = new CallStats(0, 0, 0, 0, 3, 0, 0, 0, new long[0]);

        assertEquals(Verdict.WORSE, judge(ModelVersion.HEALTHY.run(1_000, new Random(1)), starts));
    }

    @Test
    void shouldExcuseOneSlowCallForEachColdStart() {
        final Random random = new Random(1);
        final CallStats before = ModelVersion.HEALTHY.run(10_000, random);
        final CallStats after =
                ModelVersion.HEALTHY
                        .run(600, random)
                        .plus(new ModelVersion(0, 2_000).run(100, random));

        assertEquals(Verdict.WORSE, judge(before, after));
        assertEquals(
                Verdict.GOOD,
                judge(before, after.plus(new CallStats(0, 0, 0, 100, 0, 0, 0, 0, new long[0]))));
    }
}
