package io.berth.events;

/** A request to the event store has failed. The message is one line. */
public final class EventStoreException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final Outcome outcome;

    public EventStoreException(final Outcome outcome, final String message) {
        super(message);
        this.outcome = outcome;
    }

    /** Returns NO_STORE, NOT_ALLOWED, UNAVAILABLE or UNKNOWN. */
    public Outcome outcome() {
        return outcome;
    }
}
