package io.berth.proof.rounds;

import io.berth.bench.latency.RoundRunner;
import io.berth.proof.harness.Harness;
import java.util.function.Consumer;

/** The harness of a benchmark that measures in rounds. */
public class BenchHarness extends Harness {
    /** {@code steps} receives a progress line for each step. */
    public BenchHarness(final Consumer<String> steps) {
        super(steps);
    }

    /**
     * Returns a benchmark's runner, which reports its progress here and stops when this is closed.
     */
    public final RoundRunner rounds(final int warmUps, final int rounds) {
        return new RoundRunner(
                warmUps,
                rounds,
                line -> {
                    failIfClosed();
                    step(line);
                });
    }
}
