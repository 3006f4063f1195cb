package io.berth.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.aeron.archive.status.RecordingPos;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.CountersManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** How long a follower lets the leader write its snapshot first. */
@Timeout(30)
class SnapshotTurnTest {
    private static final int LOG_SESSION = 77;
    private static final long SNAPSHOT_POSITION = 4_096;
    private static final long STEP_NS = TimeUnit.MILLISECONDS.toNanos(50);

    private final CountersManager counters =
            new CountersManager(
                    new UnsafeBuffer(ByteBuffer.allocateDirect(4_096)),
                    new UnsafeBuffer(ByteBuffer.allocateDirect(1_024)));
    private final int recorded =
            counters.allocate(
                    "rec-pos",
                    RecordingPos.RECORDING_POSITION_TYPE_ID,
                    key -> key.putInt(Long.BYTES, LOG_SESSION));
    private long nowNs;
    private long leaderResumesNs = Long.MAX_VALUE;

    /** Returns the milliseconds waited, on a clock that advances whenever it is read. */
    private long waitedMs(final int logSession, final long position, final int sandboxes) {
        nowNs = -STEP_NS;
        counters.setCounterValue(recorded, position);
        final SnapshotTurn turn =
                new SnapshotTurn(
                        () -> {
                            nowNs += STEP_NS;
                            if (nowNs >= leaderResumesNs) {
                                counters.setCounterValue(recorded, position + 64);
                            }
                            return nowNs;
                        });
        turn.onTerm(logSession);
        turn.await(counters, SNAPSHOT_POSITION, sandboxes);
        return TimeUnit.NANOSECONDS.toMillis(Math.max(0, nowNs));
    }

    @Test
    void shouldWaitUntilTheLeaderAppendsAgain() {
        leaderResumesNs = 2 * STEP_NS;
        assertEquals(100, waitedMs(LOG_SESSION, SNAPSHOT_POSITION, 1_000_000));
    }

    @Test
    void shouldLimitTheWaitForAnIdleOrDeadLeader() {
        assertEquals(150, waitedMs(LOG_SESSION, SNAPSHOT_POSITION, 100_000));
        assertEquals(500, waitedMs(LOG_SESSION, SNAPSHOT_POSITION, 1_000_000));
    }

    @Test
    void shouldNotWaitWhenCatchingUpOrReplaying() {
        assertEquals(0, waitedMs(LOG_SESSION, SNAPSHOT_POSITION + 64, 100_000));
        assertEquals(0, waitedMs(LOG_SESSION + 1, SNAPSHOT_POSITION, 100_000));
    }
}
