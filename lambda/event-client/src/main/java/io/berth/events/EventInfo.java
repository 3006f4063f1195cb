package io.berth.events;

import io.berth.events.wire.Since;
import java.util.UUID;

/**
 * The status of an event. Times are in milliseconds since 1970.
 *
 * @param runs the finished runs since it was accepted or replayed, including any of unknown
 *     outcome.
 * @param dueInMs the time until a waiting event may run; negative if it is overdue.
 * @param condition why it ended, such as {@code RetriesExhausted}; otherwise empty.
 * @param error the start of the last error, or the reason why it could not run; may be empty.
 * @param tenantId for a function in tenant isolation mode; otherwise empty.
 */
public record EventInfo(
        UUID id,
        Target target,
        EventState state,
        int runs,
        int replays,
        long acceptedAtMs,
        long changedAtMs,
        long dueInMs,
        String condition,
        String error,
        int payloadBytes,
        @Since(5) String tenantId) {
    /** Creates the status of an event without a tenant ID. */
    public EventInfo(
            final UUID id,
            final Target target,
            final EventState state,
            final int runs,
            final int replays,
            final long acceptedAtMs,
            final long changedAtMs,
            final long dueInMs,
            final String condition,
            final String error,
            final int payloadBytes) {
        this(
                id,
                target,
                state,
                runs,
                replays,
                acceptedAtMs,
                changedAtMs,
                dueInMs,
                condition,
                error,
                payloadBytes,
                "");
    }
}
