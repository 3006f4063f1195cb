package io.berth.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.RttMeasurementFlyweight;
import io.aeron.protocol.SetupFlyweight;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class SenderCheckTest implements SenderCheck.Endpoint {
    private static final InetSocketAddress OWNER = new InetSocketAddress("127.0.0.1", 40_000);
    private static final InetSocketAddress STRANGER = new InetSocketAddress("127.0.0.1", 40_001);

    private final SenderCheck check =
            new SenderCheck(
                    source -> CompletableFuture.completedFuture(OWNER.equals(source)), this);
    private final List<Long> challenges = new ArrayList<>();
    private final List<Integer> opened = new ArrayList<>();

    @Override
    public void challenge(final SenderCheck.Opening opening, final long number) {
        challenges.add(number);
    }

    @Override
    public void open(final SenderCheck.Opening opening) {
        opened.add(opening.frame().sessionId());
    }

    @Test
    void shouldIgnoreTheStreamOfAnotherUser() {
        assertFalse(check.passes(setup(7), STRANGER, 0));

        assertFalse(check.passes(response(challenges.get(0)), STRANGER, 0));

        assertEquals(List.of(), opened);
    }

    @Test
    void shouldChallengeManyStreamsWhileTheirOwnersAreLookedUp() {
        final CompletableFuture<Boolean> lookUp = new CompletableFuture<>();
        final SenderCheck slow = new SenderCheck(source -> lookUp, this);
        for (int session = 0; session < 250; session++) {
            slow.passes(setup(session), OWNER, 0);
        }

        List.copyOf(challenges).forEach(number -> slow.passes(response(number), OWNER, 0));
        assertEquals(List.of(), opened);

        lookUp.complete(true);
        challenges.subList(250, 500).forEach(number -> slow.passes(response(number), OWNER, 0));

        assertEquals(250, opened.size());
    }

    @Test
    void shouldOpenAStreamOnceWhenItsSourceHasReturnedTheNumber() {
        assertFalse(check.passes(setup(7), OWNER, 0));
        check.passes(response(challenges.get(0) + 1), OWNER, 0);
        assertEquals(List.of(), opened);

        check.passes(response(challenges.get(0)), OWNER, 0);
        check.passes(response(challenges.get(0)), OWNER, 0);

        assertEquals(List.of(7), opened);
    }

    @Test
    void shouldForgetTheOldestOfTooManyStreams() {
        for (int session = 0; session < 2_000; session++) {
            check.passes(setup(session), OWNER, 0);
        }

        check.passes(response(challenges.get(0)), OWNER, 0);
        check.passes(response(challenges.get(1_999)), OWNER, 0);

        assertEquals(List.of(1_999), opened);
    }

    @Test
    void shouldNotLookUpTheSenderOfData() {
        final DataHeaderFlyweight data = new DataHeaderFlyweight(ByteBuffer.allocate(64));
        data.headerType(HeaderFlyweight.HDR_TYPE_DATA);

        assertTrue(check.passes(data, STRANGER, 0));
    }

    private static SetupFlyweight setup(final int sessionId) {
        final SetupFlyweight frame = new SetupFlyweight(ByteBuffer.allocate(64));
        frame.sessionId(sessionId).headerType(HeaderFlyweight.HDR_TYPE_SETUP);
        return frame;
    }

    private static RttMeasurementFlyweight response(final long number) {
        final RttMeasurementFlyweight frame = new RttMeasurementFlyweight(ByteBuffer.allocate(64));
        frame.echoTimestampNs(number).headerType(HeaderFlyweight.HDR_TYPE_RTTM);
        return frame;
    }
}
