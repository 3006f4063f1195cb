package io.berth.history;

import io.berth.worker.history.RunOutcome;
import java.util.Locale;

/** A run that has begun. */
final class Run {
    /**
     * A booking has begun its first run so long after its grant, or never: without a word of its
     * worker it is revoked, and no lease is as long.
     */
    private static final long FIRST_RUN_WITHIN_NS = 40_000_000_000L;

    final long token;

    /** Number under a booking, 0: the placement is for one run. */
    final long number;

    final long invocationId;
    final int source;
    final long sandboxId;
    final int slot;
    final long functionId;
    final long beganNs;
    final long timeoutNs;

    /** The payload that it began with, null: of a caller that does not record. */
    final Attempt attempt;

    /** Tenant of the function when it began, 0: not known. */
    long tenant;

    /** It ignores its interrupt; outcome and result are what its caller was told. */
    boolean stuck;

    /** The same, while the runs beside it finish. */
    boolean givenUp;

    boolean ended;

    /** It counts for limits. */
    boolean counted;

    /** Its process was gone before it ended. */
    boolean lost;

    RunOutcome outcome = RunOutcome.NONE;
    long resultHash;

    /** No grant after this can have counted the run before. */
    long grantedByNs;

    /** The run cannot have been granted before. */
    long grantedFromNs;

    Run(
            final HistoryRecord began,
            final long number,
            final long functionId,
            final Attempt attempt) {
        token = began.a;
        this.number = number;
        this.functionId = functionId;
        invocationId = began.b;
        sandboxId = began.d;
        timeoutNs = began.f;
        slot = began.small;
        source = began.source;
        beganNs = began.timeNs;
        this.attempt = attempt;
        grantedByNs = attempt == null ? beganNs : Math.min(attempt.placedNs, beganNs);
        if (number > 0) {
            // Its call may have come after the grant, which was for another.
            grantedFromNs = beganNs - FIRST_RUN_WITHIN_NS;
        } else {
            grantedFromNs = attempt == null ? Long.MIN_VALUE : attempt.call.askedNs;
        }
    }

    /** One more run of a booking was granted with those before. */
    void goesOnFrom(final Run before) {
        grantedByNs = before.grantedByNs;
        grantedFromNs = before.grantedFromNs;
    }

    /** Token and number, for people. */
    static String under(final long token, final long number) {
        final String text = String.format(Locale.ROOT, "token %#x", token);
        return number == 0 ? text : text + ", run " + number + ",";
    }

    /** Whether its caller may have been told what it came to. */
    boolean hasOutcome() {
        return ended || stuck || givenUp;
    }
}
