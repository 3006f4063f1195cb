package io.berth.worker.protocol;

import io.berth.schemas.payload.RefuseReason;
import io.berth.schemas.payload.RunEnd;
import java.util.ArrayList;

/** A concurrency slot of a sandbox, which holds at most one run (rule 29). */
final class RunSlot extends Timed {
    /** Why a run was interrupted. */
    enum Cause {
        NONE,
        TIME_LIMIT,
        CANCEL,
        STOP,
        DRAIN,
        /** The run's output exceeds the size limit. */
        TOO_LARGE
    }

    final Sandbox sandbox;
    final int index;
    final Booking booking = new Booking(this);
    final RunOutput output = new RunOutput();

    /** The incoming chunked payload, or null. */
    Arrival arrival;

    /** The pipelined runs that wait, with consecutive numbers from the booking's next one. */
    final ArrayList<Successors.Successor> successors = new ArrayList<>(0);

    /** Whether {@link Successors} polls this slot. */
    boolean isListed;

    /** Whether the sandbox has taken the first successor, which begins as the current run ends. */
    boolean isFollowed;

    /** The highest token that has started a run, been refused or been revoked. */
    long lastToken;

    /** Why the last token was refused, or NONE if its run started. */
    RefuseReason lastRefusal = RefuseReason.NONE;

    /** The token of the current run, or 0 if there is none. */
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

    /** Whether the caller already has an outcome although the run is still active. */
    boolean answered;

    /** The function's own outcome while only its extensions are still working; otherwise null. */
    RunEnd outcome;

    RunSlot(final Sandbox sandbox, final int index) {
        this.sandbox = sandbox;
        this.index = index;
    }

    boolean isRunning() {
        return runningToken != 0;
    }

    /** Whether the current run belongs to the slot's booking. */
    boolean isRunBooked() {
        return runningToken != 0 && runningToken == booking.token;
    }

    /**
     * @return the current run's number within its booking, or 0 if it is not booked.
     */
    long runNumber() {
        return isRunBooked() ? sequence : 0;
    }

    /**
     * @return the token of the current run or open booking, or 0 if the slot is free.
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
