package io.berth.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.berth.node.control.MemberHealth;
import io.berth.node.member.NodeStatus;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class NodeMonitorTest {
    private static final long COMMITTED = 5 << 20;

    private static String whyNotReady(
            final String election, final long lag, final long stillSeconds) {
        return MemberHealth.whyNotReady(
                new NodeStatus(
                        "FOLLOWER",
                        election,
                        1,
                        COMMITTED,
                        0,
                        0,
                        true,
                        0,
                        0,
                        0,
                        0,
                        0,
                        0,
                        0,
                        0,
                        0,
                        0,
                        0,
                        0),
                COMMITTED - lag,
                TimeUnit.SECONDS.toNanos(stillSeconds));
    }

    @Test
    void shouldBeReadyOnlyWhereItFollowsWithoutLag() {
        assertNull(whyNotReady("CLOSED", MemberHealth.MAX_LAG_BYTES, 1));
        assertEquals(
                "it lags by 1048577 bytes of the Raft log",
                whyNotReady("CLOSED", MemberHealth.MAX_LAG_BYTES + 1, 0));
        assertEquals("its state machine is not applying the Raft log", whyNotReady("CLOSED", 0, 6));
        assertEquals(
                "it is neither leader nor follower (election state FOLLOWER_CATCHUP)",
                whyNotReady("FOLLOWER_CATCHUP", 0, 0));
    }
}
