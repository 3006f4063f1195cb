package io.berth.bench;

import io.berth.placement.message.OperatorRequests.CreateFunction;
import org.openjdk.jmh.annotations.Benchmark;

/**
 * Measures two log entries: an Invoke that queues behind eight others at a function's concurrency
 * limit, and a Completed that wakes the first of them. Functions take turns.
 */
public class QueueAndWakeBenchmark extends PairBenchmark {
    private static final int MAX_FUNCTIONS = 200;
    private static final int LIMIT = 2;
    private static final int WAITING = 8;

    @Override
    public void build() {
        super.build();
        final int functions = Math.min(MAX_FUNCTIONS, fleet.plan.functions());
        for (int function = 0; function < functions; function++) {
            limit(function);
            for (int i = 0; i < LIMIT + WAITING; i++) {
                fleet.advance(HALF_STEP_NS);
                fleet.invoke(function);
            }
        }
    }

    private void limit(final int function) {
        fleet.advance(HALF_STEP_NS);
        fleet.log()
                .receive(
                        fleet.nowNs(),
                        new CreateFunction(
                                Fleet.ADMIN, 1, fleet.plan.functionSettings(function, LIMIT)));
        fleet.checkDone("createFunction");
    }

    @Benchmark
    public long queueAndWake() {
        return pair(fleet.out.placements.function());
    }
}
