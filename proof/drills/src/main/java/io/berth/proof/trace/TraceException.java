package io.berth.proof.trace;

import io.berth.errors.UserError;

/** A trace that cannot be used; the message is one line that names file, row and column. */
public final class TraceException extends UserError {

    public TraceException(final String message) {
        super(message);
    }

    TraceException(final String message, final Throwable cause) {
        super(message, cause);
    }
}
