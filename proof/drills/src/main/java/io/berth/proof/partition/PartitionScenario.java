package io.berth.proof.partition;

import io.berth.wire.SplitMix;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.BiConsumer;

/**
 * A kind of network partition, with the checks that apply while it lasts. {@link PartitionedFleet}
 * heals the links afterwards and checks the recovery.
 *
 * @param name the scenario's name, such as {@code leader-minority}.
 * @param what a one-line description of the cut links.
 * @param body cuts links and checks guarantees, with durations drawn from the random generator.
 */
record PartitionScenario(String name, String what, BiConsumer<PartitionedFleet, Random> body) {
    /** One run of a scenario, with the seed for its random choices. */
    record Step(PartitionScenario scenario, long seed) {}

    /** Returns the named scenarios in order, then {@code rounds} scenarios drawn with the seed. */
    static List<Step> steps(
            final List<PartitionScenario> named,
            final List<PartitionScenario> drawnFrom,
            final int rounds,
            final long seed) {
        final Random random = new Random(seed);
        final List<Step> steps = new ArrayList<>();
        for (final PartitionScenario scenario : named) {
            steps.add(new Step(scenario, seed + SplitMix.STEP * steps.size()));
        }
        for (int i = 0; i < rounds; i++) {
            final PartitionScenario drawn = drawnFrom.get(random.nextInt(drawnFrom.size()));
            steps.add(new Step(drawn, random.nextLong()));
        }
        return steps;
    }
}
