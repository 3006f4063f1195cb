package io.berth.worker.history;

import java.io.IOException;

/** Thrown if a history cannot be written or read. The message is one line. */
public final class HistoryException extends RuntimeException {

    public HistoryException(final String message) {
        super(message);
    }

    public HistoryException(final String message, final Throwable cause) {
        super(message, cause);
    }

    /** Returns a short description of an I/O error, to append to a message. */
    public static String reasonOf(final IOException ex) {
        final String message = ex.getMessage();
        return message == null ? ex.getClass().getSimpleName() : message;
    }
}
