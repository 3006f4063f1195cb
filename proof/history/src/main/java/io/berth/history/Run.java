package io.berth.history;

import io.berth.worker.history.RunOutcome;
import java.util.Locale;

/** One execution of a function that a worker has started. */
final class Run {
    final long token;

    /** The run number within a booking, or 0 if the placement is for a single run. */
    final long number;

    final long invocationId;
    final int source;
    final long sandboxId;
    final int slot;
    final long functionId;
    final long beganNs;
    final long timeoutNs;

    /** The attempt that started this run, or null if the caller does not record. */
    final Attempt attempt;

    /** The function's tenant, or 0 if it is unknown. */
    long tenant;

    /**
     * Whether the run ignores its interrupt. Its outcome and result are those sent to the caller.
     */
    boolean stuck;

    /** Whether its caller was answered early while the other runs in its sandbox finish. */
    boolean givenUp;

    boolean ended;

    /** Whether the run currently counts towards concurrency limits. */
    boolean counted;

    /** Whether the worker died before the run finished. */
    boolean lost;

    RunOutcome outcome = RunOutcome.NONE;
    long resultHash;

    /** The latest time at which the run's slot can have been granted. */
    long grantedByNs;

    /** The earliest time at which the run's slot can have been granted. */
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
        grantedFromNs = attempt == null ? Long.MIN_VALUE : attempt.call.askedNs;
    }

    /** Copies the grant times from the previous run of the same booking. */
    void goesOnFrom(final Run before) {
        grantedByNs = before.grantedByNs;
        grantedFromNs = before.grantedFromNs;
    }

    /** Formats a token and run number for messages. */
    static String under(final long token, final long number) {
        final String text = String.format(Locale.ROOT, "token %#x", token);
        return number == 0 ? text : text + ", run " + number + ",";
    }

    /** Returns whether the run's outcome may have been sent to its caller. */
    boolean hasOutcome() {
        return ended || stuck || givenUp;
    }
}
