package io.berth.ops;

/** A failed check or operation. Printed as one line without a stack trace; the exit code is 1. */
public final class CheckFailed extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public CheckFailed(final String message) {
        super(message);
    }

    public CheckFailed(final String message, final Throwable cause) {
        super(message, cause);
    }
}
