package io.berth.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.aeron.protocol.DataHeaderFlyweight;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LinkedHeartbeatsTest {
    private final LinkedHeartbeats filter = new LinkedHeartbeats();
    private final ByteBuffer frame = ByteBuffer.allocateDirect(DataHeaderFlyweight.HEADER_LENGTH);
    private final DataHeaderFlyweight header = new DataHeaderFlyweight(frame).streamId(101);
    private long nowNs;

    @ParameterizedTest
    @CsvSource({"101, x...x...x...", "65536, x.........x.", "108, xxxxxxxxxxxx"})
    void shouldThinOutOnlyTheHeartbeatsOfSessions(final int streamId, final String expected) {
        header.streamId(streamId);

        assertEquals(expected, sent(expected.length()));
    }

    @Test
    void shouldSendAllDataAndCountItAsAHeartbeat() {
        header.frameLength(DataHeaderFlyweight.HEADER_LENGTH);
        assertEquals("xxxxxx", sent(6));

        header.frameLength(0);
        assertEquals("...x", sent(4));
    }

    @Test
    void shouldSendTheEndOfAStreamAndTheHeartbeatOfAnotherAtOnce() {
        assertEquals("x.", sent(2));
        header.sessionId(7);
        assertEquals("x.", sent(2));

        header.flags(DataHeaderFlyweight.BEGIN_END_AND_EOS_FLAGS);

        assertEquals("xx", sent(2));
    }

    /** Offers the frame every 100 ms, as Aeron does. */
    private String sent(final int count) {
        final StringBuilder sent = new StringBuilder();
        for (int i = 0; i < count; i++) {
            nowNs += 100_000_000L;
            sent.append(filter.isNeedless(frame, nowNs) ? '.' : 'x');
        }
        return sent.toString();
    }
}
