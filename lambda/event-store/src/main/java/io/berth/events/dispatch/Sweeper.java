package io.berth.events.dispatch;

import io.berth.events.Counts;
import io.berth.events.state.Command;
import io.berth.events.state.EventView;
import io.berth.events.state.TenantRow;

/**
 * Logs a sweep when events have expired. It also logs one now and then to record the time, because
 * the time since the last entry is lost with a leader.
 */
public final class Sweeper {
    private static final int EVENTS_PER_SWEEP = 256;
    private static final long LOOK_MS = 1_000;
    private static final long WAITING_TICK_MS = 5_000;
    private static final long ENDED_TICK_MS = 600_000;

    private final EventView view;
    private final EventLog log;
    private long lookAtMs;

    public Sweeper(final EventView view, final EventLog log) {
        this.view = view;
        this.log = log;
    }

    /** Takes the store's time, and returns when to call it again at the latest. */
    public long poll(final long nowMs) {
        if (nowMs >= lookAtMs) {
            lookAtMs = nowMs + LOOK_MS;
            final Counts counts = view.counts(TenantRow.ALL);
            final long tickMs =
                    counts.waiting() + counts.running() > 0 ? WAITING_TICK_MS : ENDED_TICK_MS;
            if (counts.accepted() > counts.forgotten()
                    && (nowMs - view.header().nowMs() >= tickMs || view.needsSweep(nowMs))) {
                lookAtMs = Long.MAX_VALUE;
                // Only a backlog continues at once, so that a trickle of expiries shares an entry.
                log.append(
                        new Command.Sweep(EVENTS_PER_SWEEP),
                        outcome -> lookAtMs = view.needsSweep(nowMs) ? 0 : nowMs + LOOK_MS);
            }
        }
        return lookAtMs;
    }
}
