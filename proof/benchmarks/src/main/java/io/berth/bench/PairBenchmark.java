package io.berth.bench;

import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.TearDown;

/** Alternates Invoke and Completed, one pair per 10 simulated µs (100,000 calls per second). */
public abstract class PairBenchmark extends FleetBenchmark {
    static final long HALF_STEP_NS = 5_000;

    /** Invokes the function, then completes the oldest running call. */
    final long pair(final int function) {
        final Fleet cell = fleet;
        cell.advance(HALF_STEP_NS);
        cell.invoke(function);
        cell.advance(HALF_STEP_NS);
        cell.completeNext();
        return cell.out.consumed();
    }

    /** Checks that no sandbox has expired and no worker was declared dead. */
    @TearDown(Level.Trial)
    public void check() {
        FleetBuilder.completeAll(fleet);
        fleet.checkIdle(sandboxes);
    }
}
