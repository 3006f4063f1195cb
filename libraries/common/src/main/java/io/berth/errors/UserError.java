package io.berth.errors;

/**
 * An error that the user can fix, such as an invalid flag or an unreadable file. A command prints
 * it as one line and exits with 2, and a front end responds with 400.
 */
public class UserError extends RuntimeException {

    public UserError(final String message) {
        super(message);
    }

    public UserError(final String message, final Throwable cause) {
        super(message, cause);
    }
}
