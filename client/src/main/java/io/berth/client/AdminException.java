package io.berth.client;

/**
 * A command of an operator had no answer within its deadline, or was refused; the message is one
 * line.
 */
public final class AdminException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final boolean isNotAllowed;

    public AdminException(final String message) {
        this(message, false);
    }

    AdminException(final String message, final boolean isNotAllowed) {
        super(message);
        this.isNotAllowed = isNotAllowed;
    }

    /** Whether role or tenants of the key forbid the command. */
    public boolean isNotAllowed() {
        return isNotAllowed;
    }
}
