package io.berth.worker.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Test;

class SessionWatchTest implements WorkerOutput {
    private static final long MS = 1_000_000L;

    private final SessionWatch watch = new SessionWatch(this);
    private final List<String> requests = new ArrayList<>();
    private long nowMs;

    private void silenceUntil(final long endMs) {
        for (; nowMs < endMs; nowMs++) {
            watch.onSilence(nowMs * MS);
        }
    }

    @Test
    void shouldContinueOneSearchDespiteAResponseToAnEarlierMessage() {
        silenceUntil(1_000);
        watch.onResponse(nowMs * MS, -1);
        silenceUntil(10_000);

        assertEquals(List.of("seek at 0"), requests);
    }

    @Test
    void shouldKeepASessionThatRespondsToALaterMessage() {
        silenceUntil(1_000);
        watch.onResponse(nowMs * MS, 1);
        silenceUntil(10_000);

        assertEquals(List.of("seek at 0", "keep at 1000", "seek at 3500"), requests);
    }

    @Test
    void shouldGiveANewLeaderFiveSeconds() {
        silenceUntil(1_000);
        watch.onNewLeader(nowMs * MS);
        silenceUntil(10_000);

        assertEquals(List.of("seek at 0", "keep at 1000", "seek at 6000"), requests);
    }

    @Test
    void shouldSeekAgainIfTheNewSessionIsSilentToo() {
        silenceUntil(1_000);
        watch.onNewSession();
        silenceUntil(10_000);

        assertEquals(List.of("seek at 0", "seek at 1000"), requests);
    }

    @Override
    public void seekSession() {
        requests.add("seek at " + nowMs);
    }

    @Override
    public void keepSession() {
        requests.add("keep at " + nowMs);
    }

    @Override
    public boolean sendToBalancer(final DirectBuffer message, final int length) {
        throw new AssertionError("the watch sends nothing");
    }

    @Override
    public boolean sendToCaller(final long replyTo, final DirectBuffer message, final int length) {
        throw new AssertionError("the watch sends nothing");
    }

    @Override
    public void halt(final HaltReason reason) {
        throw new AssertionError(reason);
    }
}
