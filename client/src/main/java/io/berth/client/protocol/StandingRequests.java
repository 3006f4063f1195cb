package io.berth.client.protocol;

import io.berth.client.protocol.BookingPool.Line;
import java.util.ArrayDeque;

/**
 * Replaces standing bookings that have ended, so that their functions stay ready for an outage
 * (rule 66).
 */
final class StandingRequests {
    /** A booking that was recalled for a brief call is free again after this time. */
    private static final long PAUSE_NS = 1_000_000_000L;

    private static final int MAX_PER_ROUND = 64;

    private final ClientCore core;
    private final ArrayDeque<Line> lacking = new ArrayDeque<>();
    private long dueNs = Alarm.NEVER;

    StandingRequests(final ClientCore core) {
        this.core = core;
    }

    /** Notes that a request or booking of the function has ended. */
    void onEnd(final Line line) {
        if (line.wantsStanding && !line.lacksStanding && line.window.standing == 0) {
            line.lacksStanding = true;
            lacking.add(line);
        }
    }

    long nextWakeNs() {
        return dueNs;
    }

    int poll(final long nowNs, final RequestSender sender) {
        int work = 0;
        if (nowNs >= dueNs) {
            dueNs = Alarm.NEVER;
            while (work < MAX_PER_ROUND
                    && !lacking.isEmpty()
                    && core.session.isReady()
                    && core.slots.hasSurplus()) {
                final Line line = lacking.remove();
                line.lacksStanding = false;
                if (line.window.standing == 0
                        && core.leader.hasPolicy()
                        && core.bookings.find(line.functionId) == line) {
                    sender.openInBackground(nowNs, core.slots.takeFree(), line);
                    work++;
                }
            }
        }
        if (dueNs == Alarm.NEVER && !lacking.isEmpty()) {
            dueNs = nowNs + PAUSE_NS;
        }
        return work;
    }
}
