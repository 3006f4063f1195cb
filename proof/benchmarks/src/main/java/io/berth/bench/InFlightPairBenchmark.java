package io.berth.bench;

import org.openjdk.jmh.annotations.Benchmark;

/**
 * An Invoke that finds an idle sandbox, and the Completed of one that came long before: two entries
 * of the log, while a hundredth of the sandboxes run, at most 1,000. What an entry needs has left
 * the nearest caches since it was last used.
 */
public class InFlightPairBenchmark extends PairBenchmark {
    private static final int SANDBOXES_PER_RUN = 100;
    private static final int MAX_IN_FLIGHT = 1_000;

    private AccessSequence sequence;

    @Override
    public void build() {
        super.build();
        sequence = new AccessSequence(Access.UNIFORM, fleet.plan.functions());
        final int inFlight = Math.min(MAX_IN_FLIGHT, sandboxes / SANDBOXES_PER_RUN);
        for (int i = 0; i < inFlight; i++) {
            fleet.advance(HALF_STEP_NS);
            fleet.invoke(sequence.next());
        }
    }

    /** One pair. */
    @Benchmark
    public long inFlightPair() {
        return pair(sequence.next());
    }
}
