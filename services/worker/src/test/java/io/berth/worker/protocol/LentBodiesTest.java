package io.berth.worker.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.berth.wire.PayloadLimits;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A caller in the worker's process exchanges large bodies by reference. */
class LentBodiesTest extends BookedSlot {
    private final byte[] large = new byte[PayloadLimits.INLINE + 1];

    @BeforeEach
    void callFromThisProcess() {
        worker.isCallerLocal = true;
        worker.callerTakesChunks = true;
    }

    @Test
    void shouldBeginARunWithTheLentPayloadItself() {
        worker.request.lent = large;
        worker.run(SANDBOX, TOKEN, 1, new byte[0]);
        assertSame(large, worker.lastLoan.open());
        assertEquals(List.of(), worker.replies, "no chunks are requested");
    }

    @Test
    void shouldLendALargeResultAgainIfTheRunIsResent() {
        run(1);
        worker.protocol.onRunEnded(worker.nowNs, SANDBOX, 0, TOKEN, true, large);
        run(1);
        assertEquals(List.of(large, large), worker.lentResults);
        assertEquals(List.of(), worker.replies, "no chunks are offered");
    }
}
