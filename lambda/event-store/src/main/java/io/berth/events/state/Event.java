package io.berth.events.state;

import io.berth.events.EventState;
import io.berth.events.Target;
import io.berth.events.wire.Since;
import java.util.UUID;

/**
 * An event's row. Times are the store's, except that those named {@code …AtMs} are wall-clock
 * times.
 *
 * @param number orders events by acceptance, and is never reused.
 * @param begins counts each {@link Command.Begin}, even if the function then could not run.
 * @param attempt counts the leaders that have handled the newest Begin.
 * @param runs the finished runs since acceptance or replay.
 */
public record Event(
        long number,
        Origin origin,
        Allowance allowance,
        EventState state,
        long dueMs,
        long changedMs,
        long changedAtMs,
        int begins,
        int attempt,
        int runs,
        String condition,
        String error) {
    /** What a row and its indexes count against quotas. */
    public static final int ROW_BYTES = 512;

    /**
     * The part that never changes.
     *
     * @param checksum of the payload, which tells a repeat from another event with the same ID.
     * @param depth how many events lead to this one through destinations.
     * @param escapedBytes the room for the payload within a record or dead letter, or 0 below level
     *     4.
     * @param tenantId for a function in tenant isolation mode; otherwise empty.
     */
    public record Origin(
            UUID id,
            Target target,
            String traceId,
            int payloadBytes,
            int checksum,
            int depth,
            long acceptedAtMs,
            @Since(4) int escapedBytes,
            @Since(5) String tenantId) {
        /** Returns the room for the payload within a record. An older row counts as JSON text. */
        int roomInRecord() {
            return escapedBytes > 0 ? escapedBytes : 2 * payloadBytes;
        }

        /**
         * A record or dead letter does not count by its length. That depends on whether its request
         * could be read, which may change before the log is replayed.
         */
        private int quotaBytes() {
            return escapedBytes > 0 && (depth > 0 || target.isQueue())
                    ? escapedBytes
                    : payloadBytes;
        }
    }

    /** The part that a replay renews. */
    public record Allowance(int maxRetries, long expiresMs, int replays) {}

    public Target target() {
        return origin.target;
    }

    /** Returns what the event counts against its tenant's quota. */
    public long bytes() {
        return state.hasPayload() ? ROW_BYTES + origin.quotaBytes() : 0;
    }

    /** Returns the time by which it is ordered among its function's events. */
    public long listedMs() {
        return state == EventState.WAITING ? dueMs : changedMs;
    }

    /** Returns the time by which a sweep finds it. */
    public long sweptMs() {
        return state == EventState.WAITING ? allowance.expiresMs : changedMs;
    }

    Event moved(final EventState to, final String why, final Rows rows) {
        return new Event(
                number,
                origin,
                allowance,
                to,
                dueMs,
                rows.nowMs,
                rows.wallMs,
                begins,
                attempt,
                runs,
                why,
                error);
    }

    Event withBegin(final int begin, final int newAttempt) {
        return new Event(
                number,
                origin,
                allowance,
                state,
                dueMs,
                changedMs,
                changedAtMs,
                begin,
                newAttempt,
                runs,
                condition,
                error);
    }

    Event withRuns(final int newRuns, final String newError) {
        return new Event(
                number,
                origin,
                allowance,
                state,
                dueMs,
                changedMs,
                changedAtMs,
                begins,
                attempt,
                newRuns,
                condition,
                newError);
    }

    Event withDue(final long newDueMs, final Allowance newAllowance) {
        return new Event(
                number,
                origin,
                newAllowance,
                state,
                newDueMs,
                changedMs,
                changedAtMs,
                begins,
                attempt,
                runs,
                condition,
                error);
    }
}
