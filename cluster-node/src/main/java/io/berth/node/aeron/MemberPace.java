package io.berth.node.aeron;

import java.util.concurrent.TimeUnit;

/**
 * Computes how long an idle member's thread may sleep outside elections. A leader must wake for its
 * next heartbeat, whereas a follower is woken by messages. A member whose peers are overdue polls
 * twice per heartbeat interval, as an election may be due. A sole member has neither heartbeats nor
 * peers. Single-threaded.
 */
final class MemberPace {
    /** Added to waits, which are rounded down to whole milliseconds. */
    private static final long ROUNDING_NS = TimeUnit.MILLISECONDS.toNanos(1);

    private final boolean isSole;
    private final long intervalNs;
    private final long pollNs;
    private final long lateNs;
    private final long newcomerNs;
    private boolean isHeard;
    private long heardNs;
    private boolean isJoined;
    private long joinedNs;
    private long heartbeatNs;
    private long position = -1;

    MemberPace(final long heartbeatIntervalNs, final boolean isSole) {
        this.isSole = isSole;
        intervalNs = heartbeatIntervalNs;
        pollNs = heartbeatIntervalNs / 2;
        lateNs = heartbeatIntervalNs + pollNs;
        newcomerNs = 10 * heartbeatIntervalNs;
    }

    /** Records that another member sent a heartbeat, an acknowledgement or log data. */
    void onMember(final long nowNs) {
        isHeard = true;
        heardNs = nowNs;
    }

    /** Records a new peer. Opening its session takes timed steps, so polling speeds up. */
    void onNewcomer(final long nowNs) {
        isJoined = true;
        joinedNs = nowNs;
    }

    /** Returns how long the thread may sleep after a duty cycle that found no work. */
    long longestWaitNs(final long nowNs, final boolean leads, final long commitPosition) {
        final long heartbeatWaitNs = untilHeartbeatNs(nowNs, commitPosition);
        isHeard = isHeard && nowNs - heardNs < lateNs;
        isJoined = isJoined && nowNs - joinedNs < newcomerNs;
        if (isSole && !isJoined) {
            return 2 * intervalNs;
        }
        if (!isHeard || isJoined) {
            return pollNs;
        }
        return leads ? heartbeatWaitNs : Math.max(pollNs, heardNs + lateNs - nowNs);
    }

    /** Returns the time until the next heartbeat. A new commit position counts as a heartbeat. */
    private long untilHeartbeatNs(final long nowNs, final long commitPosition) {
        if (commitPosition != position || nowNs - heartbeatNs >= intervalNs) {
            position = commitPosition;
            heartbeatNs = nowNs;
        }
        return heartbeatNs + intervalNs - nowNs + ROUNDING_NS;
    }
}
