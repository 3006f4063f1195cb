package io.berth.rollout;

import io.berth.control.activity.CallStats;
import java.util.stream.IntStream;

/**
 * Decides whether a new version is worse than the old one, good enough, or not known yet. It is
 * pure, and may be asked as often as figures arrive. {@code docs/lambda/develop/rollouts.md} states
 * the rule.
 *
 * @param errorMargin the additional share of failed calls that is tolerated, above 0 and below 1.
 * @param slowdown a call is slow if it takes this many times the old version's 95th percentile.
 */
public record RolloutRule(double errorMargin, double slowdown) {
    /** The rule that applies unless the user asks for another. */
    public static final RolloutRule USUAL = new RolloutRule(0.02, 2);

    /** The probability that one pair of bounds ever misses the true rate during a step. */
    private static final double RISK = 0.001;

    /** Proving a fixed margin takes ever more calls as the old version's own rate grows. */
    private static final double RELATIVE_MARGIN = 1.25;

    /** Above this error rate, equal figures say nothing: a shared outage would hide any fault. */
    private static final double FAILING = 0.25;

    private static final double SLOW_MARGIN = 0.05;
    private static final double USUAL_QUANTILE = 0.95;

    /** Below this duration, scheduling and JIT compilation outweigh differences in the code. */
    private static final long NEVER_SLOW_NS = 8_000_000;

    enum Verdict {
        GOOD,
        UNDECIDED,
        WORSE
    }

    /** {@code reason} is empty for a good version. */
    record Judgement(Verdict verdict, String reason) {
        static final Judgement GOOD = new Judgement(Verdict.GOOD, "");
    }

    /**
     * Judges one step.
     *
     * @param all the calls of the step, which decide about errors.
     * @param warm those after its warm-up, which decide about latency.
     */
    Judgement judge(final Comparison all, final Comparison warm) {
        final RateBounds before = errorRate(all.before());
        final RateBounds after = errorRate(all.after());
        final Verdict errors = compare(before, after, errorMargin);
        // Workers and front ends report at different moments, which could distort the combined
        // rate early in a step. So only figures from one kind of source can condemn a version.
        if (isWorse(all.ofOld().calls(), all.ofNew().calls())) {
            return new Judgement(Verdict.WORSE, "it fails more often than the old version");
        }
        if (isWorse(all.ofOld().http().asCalls(), all.ofNew().http().asCalls())) {
            return new Judgement(
                    Verdict.WORSE,
                    "it answers more requests with a 5xx status than the old version");
        }
        if (Comparison.failures(all.before()) > FAILING * Comparison.calls(all.before())) {
            // Latency is not compared either, because failing is often fast.
            return after.high() < before.low()
                    ? Judgement.GOOD
                    : new Judgement(
                            Verdict.UNDECIDED,
                            "the old version fails more than a quarter of its calls, and the new one is not clearly better");
        }
        final Judgement latency = judgeLatency(warm);
        return errors == Verdict.GOOD || latency.verdict == Verdict.WORSE ? latency : tooFewCalls();
    }

    private boolean isWorse(final CallStats before, final CallStats after) {
        return compare(errorRate(before), errorRate(after), errorMargin) == Verdict.WORSE;
    }

    private Judgement judgeLatency(final Comparison warm) {
        if (warm.before().invocations() == 0) {
            return tooFewCalls();
        }
        final int bucket =
                CallStats.bucketOf(
                        Math.max(
                                NEVER_SLOW_NS,
                                (long) (slowdown * warm.before().quantileNs(USUAL_QUANTILE))));
        return switch (compare(
                slowRate(warm.before(), bucket),
                slowRate(warm.after(), bucket),
                Math.max(SLOW_MARGIN, errorMargin))) {
            case GOOD -> Judgement.GOOD;
            case UNDECIDED -> tooFewCalls();
            case WORSE ->
                    new Judgement(
                            Verdict.WORSE,
                            "more of its calls take over "
                                    + CallStats.boundNs(bucket) / 1_000_000
                                    + " ms than of the old version's");
        };
    }

    private static Judgement tooFewCalls() {
        return new Judgement(
                Verdict.UNDECIDED,
                "there were too few calls to decide; send more, or raise --max-wait, --error-margin or the first of --steps");
    }

    /** The two conditions overlap, so that enough calls always satisfy one of them. */
    private static Verdict compare(
            final RateBounds before, final RateBounds after, final double margin) {
        if (after.low() > before.high() + margin / 2) {
            return Verdict.WORSE;
        }
        return after.high() < before.low() * RELATIVE_MARGIN + margin
                ? Verdict.GOOD
                : Verdict.UNDECIDED;
    }

    private static RateBounds errorRate(final CallStats stats) {
        // A stream that began before the step may be cut off in it.
        final long calls = Comparison.calls(stats);
        return RateBounds.of(Math.min(calls, Comparison.failures(stats)), calls, RISK);
    }

    /**
     * Each cold start excuses one slow call, because code often initialises itself on first use.
     */
    private static RateBounds slowRate(final CallStats stats, final int lastFastBucket) {
        final long slow =
                IntStream.range(lastFastBucket + 1, CallStats.BUCKETS)
                        .mapToLong(stats::count)
                        .sum();
        final long excused = Math.min(slow, stats.coldStarts());
        // The data choose the bucket, so the bounds must hold for all buckets at once.
        return RateBounds.of(
                slow - excused, stats.invocations() - excused, RISK / CallStats.BUCKETS);
    }
}
