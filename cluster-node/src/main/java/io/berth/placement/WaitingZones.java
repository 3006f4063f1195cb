package io.berth.placement;

import static io.berth.placement.state.RecordTable.NONE;

import io.berth.placement.state.IndexList;
import io.berth.placement.state.Limits;
import io.berth.placement.state.PlacementState;

/** Iterates over the zones that a function's queued calls request, in serving order. */
final class WaitingZones {
    /** Maximum number of calls to skip. Zone requests further back in the queue are ignored. */
    static final int MAX_SKIPPED = 64;

    private final PlacementState state;
    private final PlacementCore core;
    private int priority;
    private boolean isNewestFirst;
    private int invocation;

    WaitingZones(final PlacementCore core) {
        this.core = core;
        state = core.state;
    }

    /** Moves to the first queued call for which no sandbox is expected yet. */
    void seek(final int function, final long expected, final boolean newestFirst) {
        isNewestFirst = newestFirst;
        priority = 0;
        invocation = end(function);
        settle(function);
        if (expected > MAX_SKIPPED) {
            invocation = NONE;
        }
        for (long i = 0; i < expected && invocation != NONE; i++) {
            next(function);
        }
    }

    /** Returns the {@link Places place} of the next call, or {@link Limits#ANY_ZONE}. */
    int next(final int function) {
        if (invocation == NONE) {
            return Limits.ANY_ZONE;
        }
        final int zone = core.places.of(invocation);
        final IndexList queue = state.queues[priority];
        invocation = isNewestFirst ? queue.previous(invocation) : queue.next(invocation);
        settle(function);
        return zone;
    }

    private void settle(final int function) {
        while (invocation == NONE && priority < PlacementState.PRIORITIES - 1) {
            priority++;
            invocation = end(function);
        }
    }

    private int end(final int function) {
        final IndexList queue = state.queues[priority];
        return isNewestFirst ? queue.last(function) : queue.first(function);
    }
}
