package io.berth.client;

/** An admin request timed out or was rejected. The message is a single line. */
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

    /** Whether the key's role or tenants forbid the request. */
    public boolean isNotAllowed() {
        return isNotAllowed;
    }
}
