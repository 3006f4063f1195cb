package io.berth.placement.snapshot;

/** Thrown when a snapshot cannot be loaded, with a one-line explanation. */
public final class SnapshotException extends RuntimeException {

    public SnapshotException(final String message) {
        super(message);
    }

    public SnapshotException(final String message, final Throwable cause) {
        super(message, cause);
    }
}
