package io.berth.worker.protocol;

import io.berth.schemas.payload.RefuseReason;

/** One place for one run in a sandbox (rule 29). */
final class RunSlot extends Timed {
    /** Why a run was asked to end. */
    enum Cause {
        NONE,
        TIME_LIMIT,
        CANCEL,
        STOP,
        DRAIN,
        /** Its stream is above the limit. */
        TOO_LARGE
    }

    final Sandbox sandbox;
    final int index;
    final Booking booking = new Booking(this);
    final RunOutput output = new RunOutput();

    /** The payload that is on its way here, null: none. */
    Arrival arrival;

    /** Highest token that has begun, or was refused or revoked. */
    long lastToken;

    /** How the last token was refused; NONE: it has begun. */
    RefuseReason lastRefusal = RefuseReason.NONE;

    /** Token of the begun run that has not ended, 0: none. */
    long runningToken;

    long invocationId;
    long sequence;
    int requestSlot;
    long replyTo;
    long begunNs;

    /** The schema version in the header of the Run, which is the newest that its sender reads. */
    int callerVersion;

    Cause cause = Cause.NONE;
    boolean stuck;

    /** Its caller has the end of the run, which goes on. */
    boolean answered;

    RunSlot(final Sandbox sandbox, final int index) {
        this.sandbox = sandbox;
        this.index = index;
    }

    boolean isRunning() {
        return runningToken != 0;
    }

    /** Whether the run that goes on is one of its booking. */
    boolean isRunBooked() {
        return runningToken != 0 && runningToken == booking.token;
    }

    /**
     * @return number of the run that goes on under its booking, 0: its placement is for one run.
     */
    long runNumber() {
        return isRunBooked() ? sequence : 0;
    }

    /**
     * @return token of what runs, or of an open booking, idle or not; 0: the slot is free.
     */
    long heldToken() {
        return runningToken != 0 || booking.state == Booking.State.OVER
                ? runningToken
                : booking.token;
    }

    boolean isHeld() {
        return heldToken() != 0;
    }

    /** Whether a payload is on its way here under this token. */
    boolean isReceiving(final long token) {
        return arrival != null && arrival.run.token() == token;
    }
}
