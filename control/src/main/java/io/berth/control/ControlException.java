package io.berth.control;

import java.io.IOException;

/** A control service says no. A route throws it, and the asker catches it with the same status. */
public final class ControlException extends IOException {
    /** The key may not do this. */
    public static final int REFUSED = 403;

    /** There is no such thing, or no such request. */
    public static final int NOT_FOUND = 404;

    /** It was tried and failed. */
    public static final int FAILED = 409;

    /** Worth asking again in a moment. */
    public static final int BUSY = 503;

    /** There is no room for it. */
    public static final int FULL = 507;

    private static final long serialVersionUID = 1L;

    private final int status;

    public ControlException(final int status, final String reason) {
        super(reason);
        this.status = status;
    }

    /** That of HTTP. */
    public int status() {
        return status;
    }

    /** Whether a failure is an answer with this status. */
    public static boolean is(final Throwable failure, final int status) {
        return failure instanceof ControlException answer && answer.status == status;
    }
}
