package io.berth.bench;

import org.openjdk.jmh.annotations.Benchmark;

/**
 * Measures two log entries: a warm Invoke, and the Completed of a much earlier call. With 1% of the
 * sandboxes busy (at most 1,000), an entry's data has left the fastest CPU caches.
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

    @Benchmark
    public long inFlightPair() {
        return pair(sequence.next());
    }
}
