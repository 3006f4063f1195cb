package io.berth.events.dispatch;

import io.berth.events.Target;
import io.berth.events.state.Event;
import io.berth.events.state.EventView;
import io.berth.requests.FunctionCapacity;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;

/** The dispatcher's record of one function: its next events and its open calls. */
final class Lane {
    private static final int READ_AHEAD = 32;

    final Target function;
    final Shares.Tenant tenant;
    final Window window = new Window();

    /** The events whose Begin is in the log but not applied, so that they still appear to wait. */
    final Set<Long> beginning = new HashSet<>();

    FunctionCapacity capacity = FunctionCapacity.MISSING;
    int open;
    long lastTurn;
    long usedMs;

    /**
     * Whether the store may have events that belong before those in {@link #next}, or after them.
     */
    private boolean isStale = true;

    private final Deque<Event> next = new ArrayDeque<>();
    private long readMs;

    Lane(final Target function, final Shares.Tenant tenant) {
        this.function = function;
        this.tenant = tenant;
    }

    void onWaiting() {
        isStale = true;
    }

    /** Drops what was read ahead, because it has proved to be outdated. */
    void reset() {
        next.clear();
        isStale = true;
    }

    /** Returns the event that is due next, or null if none waits. */
    Event peek(final EventView view, final long nowMs) {
        if (isStale && (next.isEmpty() || next.peek().dueMs() > readMs)) {
            next.clear();
            next.addAll(view.next(function, beginning.size() + READ_AHEAD, beginning::contains));
            isStale = false;
            readMs = nowMs;
        }
        return next.peek();
    }

    Event take() {
        isStale |= next.size() == 1;
        return next.remove();
    }

    /** Returns the memory of the sandboxes for this many calls. */
    long memoryMb(final int calls) {
        if (capacity.memoryMb() > capacity.fleetMb()) {
            return 0; // no sandbox can start, so its refused calls must not hold back other
            // functions
        }
        return (long) capacity.memoryMb()
                * ((calls + capacity.perSandbox() - 1) / capacity.perSandbox());
    }
}
