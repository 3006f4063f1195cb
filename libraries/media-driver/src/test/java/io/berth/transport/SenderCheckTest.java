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
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class SenderCheckTest implements SenderCheck.Endpoint {
    private static final InetSocketAddress OWNER = new InetSocketAddress("127.0.0.1", 40_000);
    private static final InetSocketAddress STRANGER = new InetSocketAddress("127.0.0.1", 40_001);

    private final SenderCheck check =
            new SenderCheck(
                    source -> CompletableFuture.completedFuture(OWNER.equals(source)), this);
    private final List<RttMeasurementFlyweight> challenges = new ArrayList<>();
    private final List<Integer> opened = new ArrayList<>();

    @Override
    public Consumer<ByteBuffer> senderTo(final SenderCheck.Opening opening) {
        return datagram -> challenges.add(new RttMeasurementFlyweight(datagram));
    }

    @Override
    public void open(final SenderCheck.Opening opening) {
        opened.add(opening.frame().sessionId());
    }

    @Test
    void shouldIgnoreTheStreamOfAnotherUser() {
        assertFalse(check.passes(setup(7), STRANGER, 0));

        assertEquals(List.of(), challenges);
    }

    @Test
    void shouldChallengeEachStreamOnceHoweverLongItsOwnerIsLookedUp() {
        final CompletableFuture<Boolean> lookUp = new CompletableFuture<>();
        final SenderCheck slow = new SenderCheck(source -> lookUp, this);
        for (int frame = 0; frame < 250 * 20; frame++) {
            slow.passes(setup(frame % 250), OWNER, 0);
        }
        assertEquals(List.of(), challenges);

        lookUp.complete(true);
        challenges.forEach(challenge -> slow.passes(challenge, OWNER, 0));

        assertEquals(250, challenges.size());
        assertEquals(250, opened.size());
    }

    @Test
    void shouldAcceptAResponseThatManyRepeatedFramesHaveOvertaken() {
        for (int frame = 0; frame < 250 * 20; frame++) {
            check.passes(setup(frame % 250), OWNER, 0);
        }

        challenges.subList(0, 250).forEach(challenge -> check.passes(challenge, OWNER, 0));

        assertEquals(250, opened.size());
    }

    @Test
    void shouldNotRepeatTheNumberToALaterOwnerOfThePort() {
        final Iterator<Boolean> owners = List.of(true, false).iterator();
        final SenderCheck changing =
                new SenderCheck(source -> CompletableFuture.completedFuture(owners.next()), this);

        changing.passes(setup(7), OWNER, 0);
        changing.passes(setup(7), OWNER, 0);

        assertEquals(1, challenges.size());
    }

    @Test
    void shouldOpenAStreamOnceWhenItsSourceHasReturnedTheNumber() {
        assertFalse(check.passes(setup(7), OWNER, 0));
        final RttMeasurementFlyweight response = challenges.get(0);
        final long number = response.echoTimestampNs();
        check.passes(response, STRANGER, 0);
        check.passes(response.echoTimestampNs(number + 1), OWNER, 0);
        assertEquals(List.of(), opened);

        check.passes(response.echoTimestampNs(number), OWNER, 0);
        check.passes(response, OWNER, 0);

        assertEquals(List.of(7), opened);
    }

    @Test
    void shouldForgetTheOldestOfTooManyStreams() {
        for (int session = 0; session < 2_000; session++) {
            check.passes(setup(session), OWNER, 0);
        }

        check.passes(challenges.get(0), OWNER, 0);
        check.passes(challenges.get(1_999), OWNER, 0);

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
}
