package io.berth.node.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class HandoverPolicyTest {
    private final List<String> log = new ArrayList<>();
    private boolean hasSuccessor = true;
    private final HandoverPolicy policy = new HandoverPolicy(() -> hasSuccessor, log::add);

    @Test
    void shouldStepDownOnlyAsALeaderWithALowDiskAndASuccessor() {
        assertFalse(stepsDown(0, true, 512));
        assertFalse(stepsDown(1, false, 300));
        hasSuccessor = false;
        assertFalse(stepsDown(2, true, 300));
        assertFalse(stepsDown(3, true, 300));
        hasSuccessor = true;
        assertTrue(stepsDown(4, true, 300));

        final String reason = "its disk has 300 MiB free, and a leader needs 512 MiB";
        assertEquals(
                List.of(
                        "refuses new work, and no other member can take over: " + reason,
                        "hands over the leadership: " + reason),
                log);
    }

    @Test
    void shouldBackOffWhileItIsElectedAgainUntilItsDiskHasAMargin() {
        assertEquals(
                List.of(0, 5, 15, 35, 75),
                IntStream.range(0, 100).filter(s -> stepsDown(s, true, 300)).boxed().toList());

        assertFalse(stepsDown(100, true, 639));
        assertFalse(stepsDown(101, true, 300));
        assertFalse(stepsDown(102, true, 640));
        assertTrue(stepsDown(103, true, 300));
    }

    private boolean stepsDown(final int second, final boolean leads, final long freeMb) {
        return policy.stepsDown(TimeUnit.SECONDS.toNanos(second), leads, freeMb << 20, 512 << 20);
    }
}
