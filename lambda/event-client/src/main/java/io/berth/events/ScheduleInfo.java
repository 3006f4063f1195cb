package io.berth.events;

import io.berth.events.wire.Since;

/**
 * A schedule and its progress. Times are in milliseconds since 1970.
 *
 * @param revision changes with each update, and is never reused.
 * @param nextMs the next due time, or {@link #NEVER}.
 * @param lastMs the last time for which an event was accepted or the provisioned concurrency was
 *     set, or 0.
 * @param missed the times that were skipped because a later one was already due.
 * @param problem why the provisioned concurrency of the due time is not set yet, or an empty
 *     string. Only the leader knows it.
 */
public record ScheduleInfo(
        Schedule schedule,
        long revision,
        long createdAtMs,
        long modifiedAtMs,
        long nextMs,
        long lastMs,
        long fired,
        long missed,
        @Since(Schedule.PROVISION_LEVEL) String problem) {
    public static final long NEVER = Long.MAX_VALUE;

    /** Creates a value without a problem. */
    public ScheduleInfo(
            final Schedule schedule,
            final long revision,
            final long createdAtMs,
            final long modifiedAtMs,
            final long nextMs,
            final long lastMs,
            final long fired,
            final long missed) {
        this(schedule, revision, createdAtMs, modifiedAtMs, nextMs, lastMs, fired, missed, "");
    }

    public ScheduleInfo withProblem(final String text) {
        return new ScheduleInfo(
                schedule, revision, createdAtMs, modifiedAtMs, nextMs, lastMs, fired, missed, text);
    }
}
