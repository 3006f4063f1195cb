package io.berth.history;

import io.berth.worker.history.CallEnd;

/** The state of a call, kept for as long as one of its attempts may still run. */
final class CallState {
    final int source;
    final long call;
    final long askedNs;
    final long deadlineNs;
    final boolean safeToRepeat;

    /** The latest attempt, linked by {@link Attempt#older}, or null if no payload was sent. */
    Attempt newest;

    int begun;

    /** The call's outcome, or null while the call is open. */
    CallEnd answered;

    /** Whether the client died, so that the call needs no outcome. */
    boolean orphan;

    /** Whether the call's missing outcome was already reported as a violation. */
    boolean told;

    CallState(
            final int source,
            final long call,
            final long askedNs,
            final long deadlineNs,
            final boolean safeToRepeat) {
        this.source = source;
        this.call = call;
        this.askedNs = askedNs;
        this.deadlineNs = deadlineNs;
        this.safeToRepeat = safeToRepeat;
    }

    Attempt attempt(final long token, final long number) {
        Attempt attempt = newest;
        while (attempt != null && (attempt.token != token || attempt.number != number)) {
            attempt = attempt.older;
        }
        return attempt;
    }
}
