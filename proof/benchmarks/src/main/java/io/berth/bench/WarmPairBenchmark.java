package io.berth.bench;

import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Param;

/**
 * Measures two log entries: an Invoke that finds an idle sandbox, and its Completed. Pairs are 10
 * µs of cluster time apart, as at 100,000 invocations per second.
 */
public class WarmPairBenchmark extends PairBenchmark {
    /** The distribution of calls over functions. */
    @Param({"UNIFORM", "ZIPF", "SINGLE"})
    public Access access;

    private AccessSequence sequence;

    @Override
    public void build() {
        super.build();
        sequence = new AccessSequence(access, fleet.plan.functions());
    }

    @Benchmark
    public long warmPair() {
        return pair(sequence.next());
    }
}
