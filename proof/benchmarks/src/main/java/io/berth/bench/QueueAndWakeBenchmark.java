package io.berth.bench;

import io.berth.placement.message.OperatorRequests.CreateFunction;
import org.openjdk.jmh.annotations.Benchmark;

/**
 * An Invoke of a function that is at its limit and waits behind eight others, and a Completed of
 * that function, which wakes the first of them: two entries of the log. The functions in turn.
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

    /** One comes, one goes, one is woken. */
    @Benchmark
    public long queueAndWake() {
        return pair(fleet.out.placements.function());
    }
}
