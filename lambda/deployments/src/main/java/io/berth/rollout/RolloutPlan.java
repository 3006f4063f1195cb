package io.berth.rollout;

import io.berth.wire.Route;
import java.time.Duration;
import java.util.List;

/**
 * What a rollout is to do.
 *
 * @param weights the new version's share in each step, in millionths, rising and below {@link
 *     Route#ALL}.
 * @param stepTime the shortest duration of a step.
 * @param maxWait how much longer a step may wait for a decision.
 * @param passesUndecided whether a step passes if there is still no decision then.
 */
public record RolloutPlan(
        String alias,
        int oldVersion,
        int newVersion,
        List<Integer> weights,
        Duration stepTime,
        Duration maxWait,
        RolloutRule rule,
        boolean passesUndecided) {
    /** Creates a plan in which a step passes only if the figures prove the new version good. */
    public RolloutPlan(
            final String alias,
            final int oldVersion,
            final int newVersion,
            final List<Integer> weights,
            final Duration stepTime,
            final Duration maxWait,
            final RolloutRule rule) {
        this(alias, oldVersion, newVersion, weights, stepTime, maxWait, rule, false);
    }
}
