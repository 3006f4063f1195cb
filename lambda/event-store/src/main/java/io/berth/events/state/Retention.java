package io.berth.events.state;

import io.berth.events.EventState;
import io.berth.events.Outcome;
import java.util.List;

/** Fails the events that have waited too long, and forgets those that ended long ago. */
final class Retention {
    private static final long MINUTE_MS = 60_000;
    private static final long ENDED_MS = 24 * 60 * MINUTE_MS;
    private static final long FAILED_MS = 14 * ENDED_MS;

    /** How long ended events stay while the store is more than half full. SDKs retry for less. */
    private static final long CROWDED_MS = 15 * MINUTE_MS;

    /** Bounds the time of one sweep, which copies the payloads that go to destinations. */
    private static final long MAX_EXPIRED_BYTES = 8 << 20;

    private static final List<EventState> ENDED =
            List.of(EventState.DONE, EventState.FAILED, EventState.CANCELLED);

    private final Rows rows;
    private final EventTable events;
    private final Quotas quotas;
    private final Lifecycle lifecycle;

    Retention(
            final Rows rows,
            final EventTable events,
            final Quotas quotas,
            final Lifecycle lifecycle) {
        this.rows = rows;
        this.events = events;
        this.quotas = quotas;
        this.lifecycle = lifecycle;
    }

    boolean isDue(final long nowMs) {
        return !overdue(EventState.WAITING, nowMs, 1).isEmpty()
                || ENDED.stream().anyMatch(state -> !overdue(state, nowMs, 1).isEmpty());
    }

    Outcome sweep(final int limit) {
        long bytes = 0;
        for (final byte[] key : overdue(EventState.WAITING, rows.nowMs, limit)) {
            if (bytes < MAX_EXPIRED_BYTES) {
                final Event event = events.get(Keys.number(key));
                bytes += event.bytes();
                lifecycle.expire(event);
            }
        }
        for (final EventState state : ENDED) {
            overdue(state, rows.nowMs, limit)
                    .forEach(key -> events.forget(events.get(Keys.number(key))));
        }
        return Outcome.OK;
    }

    private List<byte[]> overdue(final EventState state, final long nowMs, final int limit) {
        final long keptMs =
                switch (state) {
                    case WAITING -> 0;
                    case FAILED -> FAILED_MS;
                    default ->
                            quotas.storeBytes() > rows.limits.storeBytes() / 2
                                    ? CROWDED_MS
                                    : ENDED_MS;
                };
        return rows.head(Keys.byState(state), nowMs - keptMs, limit);
    }
}
