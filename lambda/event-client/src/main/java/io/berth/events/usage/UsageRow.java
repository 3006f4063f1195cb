package io.berth.events.usage;

/**
 * What all versions of a function used in one hour.
 *
 * @param hourMs the start of the hour, in milliseconds since 1970.
 */
public record UsageRow(String tenant, String function, long hourMs, Usage usage) {
    public static final long HOUR_MS = 3_600_000;

    /** Stands for a tenant's functions that got no row of their own because the history is full. */
    public static final String OTHER = "(other)";

    /** Returns the start of the hour that contains a time. */
    public static long hourOf(final long timeMs) {
        return timeMs - Math.floorMod(timeMs, HOUR_MS);
    }
}
