package io.berth.errors;

/** A failed check or operation. Printed as one line without a stack trace; the exit code is 1. */
public final class Failure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public Failure(final String message) {
        super(message);
    }

    public Failure(final String message, final Throwable cause) {
        super(message, cause);
    }
}
