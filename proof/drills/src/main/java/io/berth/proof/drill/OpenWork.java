package io.berth.proof.drill;

import io.berth.client.FunctionInfo;
import io.berth.proof.harness.DrillContext;
import io.berth.proof.harness.DrillLoad;
import java.time.Duration;

/**
 * Invocations that stay open while nodes fail: long runs, and calls queued for a function's only
 * slot. All of them must complete afterwards.
 */
final class OpenWork {
    private static final Duration DEADLINE = Duration.ofSeconds(120);
    private static final Duration TIMEOUT = Duration.ofSeconds(100);
    private static final int RUNS = 10;
    private static final int FOR_ONE_SLOT = 3;

    private final DrillContext ctx;
    private final String runsFunction;
    private final DrillLoad runs;
    private final DrillLoad waiting;

    /**
     * Starts the invocations and waits until all are running or queued.
     *
     * @param runTime the duration of the long runs, which must outlast the failure.
     * @param slotTime the duration of each of the three calls that share a slot.
     */
    OpenWork(final DrillContext ctx, final Duration runTime, final Duration slotTime) {
        this.ctx = ctx;
        runsFunction = ctx.name() + "-long";
        final String slotFunction = ctx.name() + "-one";
        ctx.createFunction(runsFunction, TIMEOUT);
        ctx.createFunction(slotFunction, TIMEOUT, 1);
        runs = batch(runsFunction, runTime, RUNS);
        waiting = batch(slotFunction, slotTime, FOR_ONE_SLOT);
        ctx.await(
                RUNS + " long runs and a queue of " + (FOR_ONE_SLOT - 1),
                () -> {
                    final FunctionInfo slot = function(slotFunction);
                    return function(runsFunction).inFlight() == RUNS
                            && slot.inFlight() == 1
                            && slot.queued() == FOR_ONE_SLOT - 1;
                });
    }

    private DrillLoad batch(final String function, final Duration runTime, final int count) {
        return ctx.batch(
                ctx.shape(function).withRunTime(runTime).withDeadline(DEADLINE).withoutBookings(),
                count,
                Duration.ZERO);
    }

    private FunctionInfo function(final String name) {
        return ctx.operator().describeFunction(DrillContext.TENANT, name);
    }

    /** Checks, right after the failure, that the nodes still count the long runs as in flight. */
    void checkKnown() {
        final int ended = runs.ended();
        final int inFlight = function(runsFunction).inFlight();
        ctx.measured("runsKnownAfter", inFlight);
        // Read the count again, since a run may have finished between the two queries.
        ctx.check(
                inFlight >= RUNS - Math.max(ended, runs.ended()),
                "the runs in flight are still known",
                "%d of %d are known, %d have finished".formatted(inFlight, RUNS, runs.ended()));
    }

    /** Checks, at the end of the drill, that every invocation ran. */
    void checkDone() {
        runs.stop();
        waiting.stop();
        ctx.checkRan(runs, RUNS, "the calls in flight complete");
        ctx.checkRan(waiting, FOR_ONE_SLOT, "the queued calls run");
    }
}
