package io.berth.front.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class RejectionPaceTest {
    private static final long MS = 1_000_000;

    private long nowNs = -5_000 * MS;
    private final RejectionPace pace = new RejectionPace(nowNs);

    private int delayed(final int rejections, final long intervalNs, final int openRequests) {
        int delayed = 0;
        for (int i = 0; i < rejections; i++) {
            nowNs += intervalNs;
            delayed += pace.delays(nowNs, openRequests) ? 1 : 0;
        }
        return delayed;
    }

    @Test
    void shouldDelayOnlyWhatExceedsABurst() {
        assertEquals(7, delayed(1_007, 0, 256));
    }

    @Test
    void shouldNotDelayFiveHundredRejectionsASecond() {
        assertEquals(0, delayed(50_000, 2 * MS, 256));
    }

    @Test
    void shouldNotDelayATenantWithoutABacklog() {
        assertEquals(0, delayed(50_000, 0, 255));
    }

    @Test
    void shouldRememberAFloodForOneDelayButNotForLong() {
        delayed(50_000, 0, 256);

        assertEquals(1, delayed(1, 1_000 * MS, 256));
        assertEquals(0, delayed(1, 1_100 * MS, 256));
    }
}
