package io.berth.proof.soak;

import io.berth.proof.load.IntervalMeter;
import io.berth.proof.load.LoadCall;
import io.berth.proof.load.LoadTally;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Records the outcome of each call of a soak test, on the load's thread. */
final class SoakMeter implements Consumer<LoadCall> {
    private final int warmUpCalls;
    private final LongSupplier term;
    private final LoadTally measured = new LoadTally();
    private final IntervalMeter intervals = new IntervalMeter();
    private volatile long firstTerm = -1;
    private volatile long lastTerm = -1;

    /** {@code term} supplies a number that rises with each leadership term. */
    SoakMeter(final int warmUpCalls, final LongSupplier term) {
        this.warmUpCalls = warmUpCalls;
        this.term = term;
    }

    @Override
    public void accept(final LoadCall call) {
        lastTerm = term.getAsLong();
        firstTerm = firstTerm < 0 ? lastTerm : firstTerm;
        if (call.index() >= warmUpCalls) {
            measured.accept(call);
            intervals.accept(call);
        }
    }

    /** Returns the number of leadership terms that began after the first call finished. */
    long elections() {
        return Math.max(0, lastTerm - firstTerm);
    }

    IntervalMeter intervals() {
        return intervals;
    }

    /** Returns the tally of the calls after the warm-up. It is complete once the load has ended. */
    LoadTally measured() {
        return measured;
    }
}
