package io.berth.control;

import java.io.IOException;

/** An error response of a control service. A route throws it, and the client rethrows it. */
public final class ControlException extends IOException {
    /** The key lacks permission for the request. */
    public static final int REFUSED = 403;

    /** The resource or the route does not exist. */
    public static final int NOT_FOUND = 404;

    /** The operation was attempted and failed. */
    public static final int FAILED = 409;

    /** The service is temporarily unavailable; retry shortly. */
    public static final int BUSY = 503;

    /** The disk or the quota has no space left. */
    public static final int FULL = 507;

    private final int status;

    public ControlException(final int status, final String reason) {
        super(reason);
        this.status = status;
    }

    /** Returns the HTTP status code. */
    public int status() {
        return status;
    }

    /** Returns whether the failure is an error response with this status. */
    public static boolean is(final Throwable failure, final int status) {
        return failure instanceof ControlException answer && answer.status == status;
    }
}
