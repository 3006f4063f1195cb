package io.berth.client.protocol;

import io.berth.schemas.protocol.RejectReason;
import io.berth.wire.StartProblemText;

/**
 * What the balancer said with a rejection: which limit, whose, what was in use, what it allows, and
 * when to come back. Reused, as the outcome that shows it.
 */
public final class Rejection {
    EndReason reason = EndReason.NONE;
    EndReason cause = EndReason.NONE;
    long retryAfterNs;
    long limitOwnerId;
    long limitCurrent;
    long limitAllowed;
    String problem = "";

    /** Of which function the newest problem is that was heard of, and what it is. */
    private long heardOf;

    private String heard = "";

    /** What is said of a function before a request for it is rejected. */
    void heard(final long functionId, final String newProblem) {
        heardOf = functionId;
        heard = StartProblemText.printable(newProblem); // older workers leave that to the reader
    }

    /** Takes the values of one rejection. */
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

    /** As the balancer would say it of a payload above a limit. */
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

    /**
     * @return why the last request of the call was rejected; NONE: it was not.
     */
    public EndReason reason() {
        return reason;
    }

    /**
     * @return with DEADLINE and START_FAILED: what the invocation waited for at the end; else NONE.
     */
    public EndReason cause() {
        return cause;
    }

    /**
     * @return earliest sensible retry; 0: no retry helps.
     */
    public long retryAfterNs() {
        return retryAfterNs;
    }

    /**
     * @return with START_FAILED: why the last start failed, as its worker said it; where a call is
     *     NOT_ALLOWED for want of a session, or too large for its worker: what to do; else empty.
     */
    public String problem() {
        return problem;
    }

    /**
     * @return function id or tenant index that the limit belongs to; 0 with a limit of neither.
     */
    public long limitOwnerId() {
        return limitOwnerId;
    }

    /**
     * @return what was in use.
     */
    public long limitCurrent() {
        return limitCurrent;
    }

    /**
     * @return the limit.
     */
    public long limitAllowed() {
        return limitAllowed;
    }
}
