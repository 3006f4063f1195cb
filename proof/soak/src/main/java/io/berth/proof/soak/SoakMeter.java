package io.berth.proof.soak;

import io.berth.client.protocol.EndReason;
import io.berth.proof.load.LoadCall;
import io.berth.proof.load.LoadTally;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Records the outcome of each call of a soak test, on the load's thread. */
final class SoakMeter implements Consumer<LoadCall> {
    /** The reasons for which a first call shows that no call will run. */
    private static final Set<EndReason> HOPELESS =
            Set.of(EndReason.UNKNOWN_FUNCTION, EndReason.NOT_ALLOWED, EndReason.PAYLOAD_TOO_LARGE);

    private final SoakSettings settings;
    private final int warmUpCalls;
    private final LongSupplier term;
    private final LoadTally measured = new LoadTally();
    private final IntervalMeter intervals;
    private volatile EndReason refusal;
    private final SoakTail tail;
    private long decidedNs;
    private boolean isFirst = true;
    private volatile long firstTerm = -1;
    private volatile long lastTerm = -1;

    /** {@code term} supplies a number that rises with each leadership term. */
    SoakMeter(final SoakSettings settings, final LongSupplier term, final SoakTail tail) {
        this.tail = tail;
        this.settings = settings;
        warmUpCalls = settings.warmUpCalls();
        intervals = new IntervalMeter(settings.interval().toNanos(), settings.length().toNanos());
        this.term = term;
    }

    @Override
    public void accept(final LoadCall call) {
        final long former = lastTerm;
        lastTerm = term.getAsLong();
        // Of a remote cluster, only its client shows an election.
        if (lastTerm > former && decidedNs != 0) {
            tail.pauses.add(TailCause.ELECTION, decidedNs, call.endNs());
        }
        decidedNs =
                call.route() == LoadCall.Route.LOGGED
                        ? call.endNs()
                        : call.route() == LoadCall.Route.BOOKED ? 0 : decidedNs;
        firstTerm = firstTerm < 0 ? lastTerm : firstTerm;
        if (isFirst && HOPELESS.contains(call.reason())) {
            refusal = call.reason();
        }
        isFirst = false;
        if (call.index() >= warmUpCalls) {
            measured.accept(call);
            tail.add(call);
            intervals.record(
                    call,
                    settings.schedule().arrivalNs(call.index())
                            + call.lengthNs()
                            - settings.warmUp().toNanos());
        }
    }

    /** Returns why the first call was rejected if that makes the test pointless, or else null. */
    EndReason refusal() {
        return refusal;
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
