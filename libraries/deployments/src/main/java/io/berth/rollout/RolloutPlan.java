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
 */
public record RolloutPlan(
        String alias,
        int oldVersion,
        int newVersion,
        List<Integer> weights,
        Duration stepTime,
        Duration maxWait,
        RolloutRule rule) {}
