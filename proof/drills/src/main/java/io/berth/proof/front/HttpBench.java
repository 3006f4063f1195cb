package io.berth.proof.front;

import io.berth.ops.local.LocalClusterContext;
import io.berth.proof.rounds.BenchHarness;
import java.util.function.Consumer;

/** A benchmark that loads front ends with wrk, in turns. */
abstract class HttpBench extends BenchHarness {
    static final String TENANT = "default";
    private static final String BOTH_COMPILERS = "-XX:TieredStopAtLevel=4";

    final int rounds;
    final int warmUpS;

    HttpBench(final int rounds, final int warmUpS, final Consumer<String> steps) {
        super(steps);
        this.rounds = rounds;
        this.warmUpS = warmUpS;
    }

    /** Starts a cluster with one worker, and returns its configuration. */
    final LocalClusterContext startWithFrontEnds(final int count) {
        final LocalClusterContext context = newCluster().records(false).workers(1).frontEnds(count);
        // Enable the C2 compiler, as in production. HTTP costs far more without it.
        start(context.workerJvmOption(BOTH_COMPILERS).frontEndJvmOption(BOTH_COMPILERS));
        return context;
    }
}
