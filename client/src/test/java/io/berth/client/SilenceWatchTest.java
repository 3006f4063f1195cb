package io.berth.client;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.client.protocol.ClientSettings;
import org.junit.jupiter.api.Test;

class SilenceWatchTest {
    private final InvokeClientContext context =
            new InvokeClientContext().silenceLimitNs(10).entropy(() -> 0);
    private final SilenceWatch silence = new SilenceWatch(context);

    @Test
    void shouldBearAnySilenceWhenNothingWasAsked() {
        assertFalse(silence.isTooLong(1_000));
        silence.asked(1_000);
        silence.heard();
        assertFalse(silence.isTooLong(100_000));
        assertFalse(
                silence.callsForNewSession(100_000), "a long run is no reason to leave a session");
    }

    @Test
    void shouldCountFromTheFirstUnansweredQuestion() {
        silence.asked(100);
        silence.asked(105);
        assertFalse(silence.isTooLong(110));
        assertFalse(silence.callsForNewSession(110));
        assertTrue(silence.isTooLong(111));
        assertTrue(silence.callsForNewSession(111));
        silence.heard();
        silence.asked(111);
        assertFalse(silence.isTooLong(121));
    }

    @Test
    void shouldSeekASessionEarlyButKeepTheLimitWithStandingBookings() {
        final SilenceWatch standing =
                new SilenceWatch(
                        context.settings(
                                ClientSettings.defaults()
                                        .with(draft -> draft.standingBookings = true)));
        standing.asked(100);
        assertFalse(standing.callsForNewSession(104));
        assertTrue(standing.callsForNewSession(105));
        assertFalse(
                standing.isTooLong(110), "a proxy must keep a front end during a slow failover");
        assertTrue(standing.isTooLong(111));
    }
}
