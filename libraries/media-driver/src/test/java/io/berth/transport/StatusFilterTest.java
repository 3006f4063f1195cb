package io.berth.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class StatusFilterTest {
    private final StatusFilter filter = new StatusFilter();
    private long nowNs;
    private boolean isLinked;

    @Test
    void shouldSendANewStatusThreeTimesAndThenEveryThirdRepeat() {
        assertEquals("xxx..x..x", sent(9, 64, 4_096));
        assertEquals("xxx.", sent(4, 128, 4_096));
        assertEquals("xxx.", sent(4, 128, 8_192));
    }

    @Test
    void shouldRespondToASenderThatIsStillConnecting() {
        sent(3, 64, 4_096);
        filter.onSetup(1, 2);
        assertEquals("xxx.", sent(4, 64, 4_096));
    }

    @Test
    void shouldNeverTakeAStatusForThatOfAnotherStream() {
        sent(3, 64, 4_096);
        for (int session = 2; session < 5_000; session++) {
            assertFalse(filter.isNeedless(session, 2, 64, 4_096, false, nowNs));
        }
    }

    @Test
    void shouldSendANewStatusOnceOnALinkAndRepeatItRarely() {
        isLinked = true;
        assertEquals("x.......x.", sent(10, 64, 4_096));
        assertEquals("x.", sent(2, 128, 4_096));
    }

    @Test
    void shouldFilterEachOfManyStreamsAndForgetThoseThatHaveEnded() {
        for (int session = 2; session < 2_000; session++) {
            filter.isNeedless(session, 2, 64, 4_096, true, nowNs);
        }
        for (int session = 2; session < 2_000; session++) {
            assertTrue(filter.isNeedless(session, 2, 64, 4_096, true, nowNs));
        }

        nowNs += 10_000_000_000L;
        sent(1, 64, 4_096);

        assertEquals(1, filter.size());
    }

    private String sent(final int count, final long position, final int window) {
        final StringBuilder sent = new StringBuilder();
        for (int i = 0; i < count; i++) {
            nowNs += 200_000_000L;
            sent.append(filter.isNeedless(1, 2, position, window, isLinked, nowNs) ? '.' : 'x');
        }
        return sent.toString();
    }
}
