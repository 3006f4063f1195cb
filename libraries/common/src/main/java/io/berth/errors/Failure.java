package io.berth.errors;

/**
 * An operation or a check has failed. A command prints the message as one line and exits with 1. A
 * front end chooses an HTTP status by the kind.
 */
public class Failure extends RuntimeException {
    private final Kind kind;

    /** What the caller can conclude. */
    public enum Kind {
        OTHER,
        NOT_FOUND,
        CONFLICT,
        DENIED,
        STORAGE_FULL,
        /** This process has no room for the request, which has had no effect. */
        BUSY,
        /** Another process did not respond. No function has run, so a retry is safe. */
        UNAVAILABLE,
        /** The function may have run. */
        OUTCOME_UNKNOWN,
        /** The function has run. */
        RESULT_LOST
    }

    public Failure(final String message) {
        this(message, null);
    }

    public Failure(final String message, final Throwable cause) {
        super(message, cause);
        kind = Kind.OTHER;
    }

    /** Omits the stack trace, because an overload brings many of these. */
    public Failure(final Kind kind, final String message) {
        super(message, null, false, false);
        this.kind = kind;
    }

    public Kind kind() {
        return kind;
    }
}
