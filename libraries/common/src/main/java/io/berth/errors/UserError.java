package io.berth.errors;

/**
 * An error that the user can fix, such as an invalid flag or an unreadable file. Printed as one
 * line without a stack trace; the exit code is 2.
 */
public class UserError extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public UserError(final String message) {
        super(message);
    }

    public UserError(final String message, final Throwable cause) {
        super(message, cause);
    }
}
