package io.berth.transport;

/** Thrown when the host prevents a media driver from starting. The message is one line. */
public final class DriverStartException extends IllegalStateException {

    DriverStartException(final String message) {
        super(message);
    }

    DriverStartException(final String message, final Throwable cause) {
        super(message, cause);
    }
}
