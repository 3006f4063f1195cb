package io.berth.cluster;

import io.aeron.Aeron;
import io.aeron.archive.status.RecordingPos;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.status.CountersReader;

/**
 * Lets a follower that shares a few CPUs with the leader write its snapshot after the leader's.
 * Calls wait only for the leader's snapshot, which so gets all CPUs. The leader appends to the log
 * again when it has finished. Runs on the service's thread.
 */
final class SnapshotTurn {
    /**
     * An idle leader appends nothing, so a follower waits about twice as long as a leader needs.
     */
    private static final long WAIT_NS_PER_SANDBOX = 1_500;

    private static final long LONGEST_WAIT_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(5);

    private final NanoClock clock;
    private int logSessionId;

    /** The clock only limits the wait and does not affect the replicated state. */
    SnapshotTurn(final NanoClock clock) {
        this.clock = clock;
    }

    void onTerm(final int logSessionId) {
        this.logSessionId = logSessionId;
    }

    /** Waits while this node records the term's log and has nothing after the snapshot's entry. */
    void await(final CountersReader counters, final long snapshotPosition, final int sandboxes) {
        final int recorded =
                RecordingPos.findCounterIdBySession(counters, logSessionId, Aeron.NULL_VALUE);
        if (recorded == CountersReader.NULL_COUNTER_ID) {
            return;
        }
        final long deadlineNs =
                clock.nanoTime() + Math.min(sandboxes * WAIT_NS_PER_SANDBOX, LONGEST_WAIT_NS);
        while (counters.getCounterValue(recorded) <= snapshotPosition
                && clock.nanoTime() - deadlineNs < 0) {
            LockSupport.parkNanos(POLL_NS);
        }
    }
}
