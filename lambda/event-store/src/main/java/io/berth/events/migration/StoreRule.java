package io.berth.events.migration;

/** A rule that a log entry of the event store's first feature level is applied without. */
public enum StoreRule {
    /** An event keeps room for its payload within a record or dead letter. */
    ESCAPED_BYTES,

    /** A record shows an empty request as an empty JSON object. */
    EMPTY_REQUEST,

    /** A dead letter carries its event's trace. */
    TRACED_DEAD_LETTERS;

    private static final int LEVEL = 4;

    /** Returns whether the rule applies at this feature level. */
    public boolean appliesAt(final int featureLevel) {
        return featureLevel >= LEVEL;
    }
}
