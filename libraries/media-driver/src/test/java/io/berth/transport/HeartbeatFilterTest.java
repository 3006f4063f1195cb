package io.berth.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.aeron.protocol.DataHeaderFlyweight;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class HeartbeatFilterTest {
    private static final int POSITION = 64;

    private final HeartbeatFilter filter = new HeartbeatFilter();
    private final ByteBuffer frame = ByteBuffer.allocateDirect(DataHeaderFlyweight.HEADER_LENGTH);
    private final DataHeaderFlyweight header = new DataHeaderFlyweight(frame);

    @Test
    void shouldSendEveryOtherOfEqualHeartbeatsAfterTheFirstTwo() {
        assertEquals(6, sentOfTen(0));
        assertEquals(5, sentOfTen(1_000));
    }

    @Test
    void shouldRepeatTheFirstHeartbeatAfterDataInTime() {
        assertFalse(isNeedless(POSITION, 0));
        assertFalse(isNeedless(POSITION, 100));
    }

    @Test
    void shouldSendTheFirstHeartbeatAfterDataAtOnce() {
        sentOfTen(0);

        assertFalse(isNeedless(2 * POSITION, 1_000));
    }

    @Test
    void shouldSendTheEndOfAStreamAtOnce() {
        assertFalse(isNeedless(POSITION, 0));
        header.flags((short) DataHeaderFlyweight.BEGIN_END_AND_EOS_FLAGS);

        assertFalse(isNeedless(POSITION, 1));
    }

    @Test
    void shouldSendAllDataHoweverOftenItIsTheSame() {
        header.frameLength(DataHeaderFlyweight.HEADER_LENGTH);

        assertEquals(10, sentOfTen(0));
    }

    @Test
    void shouldSendTheHeartbeatsOfStreamsThatTakeTurns() {
        for (int i = 0; i < 10; i++) {
            header.sessionId(i % 2);

            assertFalse(isNeedless(POSITION, i));
        }
    }

    private int sentOfTen(final long startMs) {
        int sent = 0;
        for (int i = 0; i < 10; i++) {
            sent += isNeedless(POSITION, startMs + 100 * i) ? 0 : 1;
        }
        return sent;
    }

    private boolean isNeedless(final int position, final long nowMs) {
        header.termOffset(position);
        return filter.isNeedless(frame, TimeUnit.MILLISECONDS.toNanos(nowMs));
    }
}
