package io.berth.worker.history;

/** The reason for a call's outcome, in the detail that the checker needs. Codes are stable. */
public enum AnswerReason {
    NONE(0),
    /** The deadline of the call passed. */
    DEADLINE(1),
    /** Cancelled, by the caller or an operator. */
    CANCELLED(2),
    /** The balancer declared the worker lost. */
    WORKER_LOST(3),
    /** The function ran, but its result was no longer available. */
    RESULT_LOST(4),
    /** The client was closed. */
    CLIENT_CLOSED(5),
    /** The balancer no longer knows the client. */
    UNKNOWN_CLIENT(6),
    OTHER(7);

    private static final AnswerReason[] BY_CODE = values();

    private final int code;

    AnswerReason(final int code) {
        this.code = code;
    }

    public int code() {
        return code;
    }

    /** Returns the reason with this code, or null. */
    public static AnswerReason of(final int code) {
        return code >= 0 && code < BY_CODE.length ? BY_CODE[code] : null;
    }

    /** Returns the reason with this name, or {@link #OTHER}. */
    public static AnswerReason named(final String name) {
        for (final AnswerReason reason : BY_CODE) {
            if (reason.name().equals(name)) {
                return reason;
            }
        }
        return OTHER;
    }
}
