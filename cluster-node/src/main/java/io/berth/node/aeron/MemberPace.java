package io.berth.node.aeron;

import java.util.concurrent.TimeUnit;

/**
 * How long the thread of a member without an election may wait when nothing arrives. A leader has
 * to send its heartbeats in time. A follower only answers them, which it is woken for. Who hears
 * nothing from the others when it should looks twice as often: an election may be due. One thread.
 */
final class MemberPace {
    /** Timed waits are counted in whole milliseconds, and must not end too soon. */
    private static final long ROUNDING_NS = TimeUnit.MILLISECONDS.toNanos(1);

    private final long intervalNs;
    private final long lookNs;
    private final long lateNs;
    private final long newcomerNs;
    private boolean isHeard;
    private long heardNs;
    private boolean isJoined;
    private long joinedNs;
    private long heartbeatNs;
    private long position = -1;

    /**
     * @param heartbeatIntervalNs of a leader.
     */
    MemberPace(final long heartbeatIntervalNs) {
        intervalNs = heartbeatIntervalNs;
        lookNs = heartbeatIntervalNs / 2;
        lateNs = heartbeatIntervalNs + lookNs;
        newcomerNs = 10 * heartbeatIntervalNs;
    }

    /** Another member has sent a heartbeat, an answer to one, or a piece of the log. */
    void onMember(final long nowNs) {
        isHeard = true;
        heardNs = nowNs;
    }

    /** Somebody begins to speak to this member: his session is opened in steps of its own time. */
    void onNewcomer(final long nowNs) {
        isJoined = true;
        joinedNs = nowNs;
    }

    /**
     * @param nowNs of the clock of all these times, after a turn that found nothing to do.
     * @param commitPosition that the others were told if this member leads.
     */
    long longestWaitNs(final long nowNs, final boolean leads, final long commitPosition) {
        final long heartbeatWaitNs = untilHeartbeatNs(nowNs, commitPosition);
        isHeard = isHeard && nowNs - heardNs < lateNs;
        isJoined = isJoined && nowNs - joinedNs < newcomerNs;
        if (!isHeard || isJoined) {
            return lookNs;
        }
        return leads ? heartbeatWaitNs : Math.max(lookNs, heardNs + lateNs - nowNs);
    }

    /**
     * A leader sends the commit position when it has moved, and when it has not for an interval.
     */
    private long untilHeartbeatNs(final long nowNs, final long commitPosition) {
        if (commitPosition != position || nowNs - heartbeatNs >= intervalNs) {
            position = commitPosition;
            heartbeatNs = nowNs;
        }
        return heartbeatNs + intervalNs - nowNs + ROUNDING_NS;
    }
}
