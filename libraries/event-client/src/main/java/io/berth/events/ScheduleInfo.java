package io.berth.events;

/**
 * A schedule and its progress. Times are in milliseconds since 1970.
 *
 * @param revision changes with each update, and is never reused.
 * @param nextMs the next due time, or {@link #NEVER}.
 * @param lastMs the last time for which an event was accepted, or 0.
 * @param missed the times that were skipped because a later one was already due.
 */
public record ScheduleInfo(
        Schedule schedule,
        long revision,
        long createdAtMs,
        long modifiedAtMs,
        long nextMs,
        long lastMs,
        long fired,
        long missed) {
    public static final long NEVER = Long.MAX_VALUE;
}
