package io.berth.client.protocol;

import io.berth.schemas.protocol.RejectReason;
import io.berth.wire.StartProblemText;

/**
 * The details of a rejection: the limit, its owner, its usage and maximum, and when to retry.
 * Instances are reused, like the outcome that contains them.
 */
public final class Rejection {
    EndReason reason = EndReason.NONE;
    EndReason cause = EndReason.NONE;
    long retryAfterNs;
    long limitOwnerId;
    long limitCurrent;
    long limitAllowed;
    String problem = "";

    /** The function whose start failure was reported last, and the text of that failure. */
    private long heardOf;

    private String heard = "";

    /** Stores a function's start failure, which the cluster sends just before the rejection. */
    void heard(final long functionId, final String newProblem) {
        heardOf = functionId;
        heard = StartProblemText.printable(newProblem); // it comes from a function's code
    }

    /** Replaces all values with those of a new rejection. */
    public Rejection set(
            final RejectReason newReason,
            final RejectReason newCause,
            final long newRetryAfterNs,
            final long newLimitOwnerId,
            final long newLimitCurrent,
            final long newLimitAllowed) {
        reason = EndReason.of(newReason);
        cause = EndReason.of(newCause);
        retryAfterNs = newRetryAfterNs;
        limitOwnerId = newLimitOwnerId;
        limitCurrent = newLimitCurrent;
        limitAllowed = newLimitAllowed;
        problem = reason == EndReason.START_FAILED && limitOwnerId == heardOf ? heard : "";
        return this;
    }

    /** Sets the rejection that the cluster would send for an oversized payload. */
    public Rejection tooLarge(final long length, final long limit) {
        return set(RejectReason.PAYLOAD_TOO_LARGE, RejectReason.NONE, 0, 0, length, limit);
    }

    void clear() {
        reason = EndReason.NONE;
        cause = EndReason.NONE;
        retryAfterNs = 0;
        limitOwnerId = 0;
        limitCurrent = 0;
        limitAllowed = 0;
        problem = "";
    }

    void copyFrom(final Rejection other) {
        reason = other.reason;
        cause = other.cause;
        retryAfterNs = other.retryAfterNs;
        limitOwnerId = other.limitOwnerId;
        limitCurrent = other.limitCurrent;
        limitAllowed = other.limitAllowed;
        problem = other.problem;
    }

    /** Returns why the call's last request was rejected, or NONE if it was not. */
    public EndReason reason() {
        return reason;
    }

    /** For DEADLINE and START_FAILED, returns what the invocation last waited for; else NONE. */
    public EndReason cause() {
        return cause;
    }

    /** Returns how long to wait before a retry, or 0 if a retry would not help. */
    public long retryAfterNs() {
        return retryAfterNs;
    }

    /**
     * Returns the worker's error for START_FAILED, or the remedy if the client was refused a
     * session or the payload is too large for its worker. Otherwise it is empty.
     */
    public String problem() {
        return problem;
    }

    /** Returns the function id or tenant index that owns the limit, or 0 for other limits. */
    public long limitOwnerId() {
        return limitOwnerId;
    }

    /** Returns how much of the limit was in use. */
    public long limitCurrent() {
        return limitCurrent;
    }

    /** Returns the limit's maximum. */
    public long limitAllowed() {
        return limitAllowed;
    }
}
