package io.berth.history;

/** One sending of a call's payload, under a placement token or a booking's run number. */
final class Attempt {
    final CallState call;
    final long token;

    /** The run number within a booking, or 0 if the placement is for a single run. */
    final long number;

    final long invocationId;
    final long sandboxId;
    final int slot;
    final long placedNs;
    final Attempt older;

    /** The next attempt under the same booking, or null. */
    Attempt sibling;

    /** The run that this attempt started, or null if none has started. */
    Run run;

    Attempt(final CallState call, final HistoryRecord placed) {
        this.call = call;
        token = placed.c;
        number = placed.f;
        invocationId = placed.b;
        sandboxId = placed.d;
        slot = placed.small;
        placedNs = placed.timeNs;
        older = call.newest;
        call.newest = this;
    }
}
