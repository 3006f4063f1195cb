package io.berth.transport;

import static io.aeron.protocol.DataHeaderFlyweight.HEADER_LENGTH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A message is a letter: a small one may wait, a capital one may not. */
class CorkTest implements CorkRule {
    private static final int FRAME = 64;
    private static final long PATIENCE_NS = TimeUnit.MILLISECONDS.toNanos(5);

    private final List<String> sent = new ArrayList<>();
    private final List<Boolean> alone = new ArrayList<>();
    private final Cork cork = new Cork(this, 4 * FRAME, this::onDatagram);
    private long nowNs = System.nanoTime();
    private int termOffset;
    private boolean isNeeded;
    private Runnable atSend = () -> {};

    @Test
    void shouldSendWhatWaitedInFrontOfWhatMayNot() {
        send("A", "b", "cD", "E");

        assertEquals(List.of("A", "bcD", "E"), sent);
        assertEquals(List.of(false), alone);
    }

    @Test
    void shouldKeepNothingOfAQuietStream() {
        send("a");
        nowNs += PATIENCE_NS;
        send("b");

        assertEquals(List.of("a", "b"), sent);
    }

    @Test
    void shouldSendWhenTheFirstHasWaitedLongEnough() {
        send("A", "b");
        nowNs += PATIENCE_NS - 1;
        send("c");

        assertEquals(1, cork.poll(nowNs, 99));
        assertEquals(List.of("A"), sent);
        assertEquals(99, cork.poll(nowNs + 1, 99));
        assertEquals(List.of("A", "bc"), sent);
        assertEquals(List.of(true), alone);
    }

    @Test
    void shouldSendWhatIsNeededAndWhatIsLeftAtTheEnd() {
        send("A", "b");
        isNeeded = true;
        cork.poll(nowNs, 0);
        send("c");
        cork.close();

        assertEquals(List.of("A", "b", "c"), sent);
    }

    @Test
    void shouldMakeNoDatagramLongerThanTheMtu() {
        send("A", "bcd", "ef", "gH", "ijklm");

        assertEquals(List.of("A", "bcd", "efgH", "ijklm"), sent);
    }

    @ParameterizedTest
    @ValueSource(
            ints = {
                DataHeaderFlyweight.TERM_OFFSET_FIELD_OFFSET,
                DataHeaderFlyweight.TERM_ID_FIELD_OFFSET,
                DataHeaderFlyweight.SESSION_ID_FIELD_OFFSET,
                DataHeaderFlyweight.STREAM_ID_FIELD_OFFSET,
                HeaderFlyweight.TYPE_FIELD_OFFSET
            })
    void shouldJoinOnlyWhatFollowsInTheSameTerm(final int field) {
        send("A", "b");
        cork.send(datagram("C").put(FRAME + field, (byte) 5), nowNs);

        assertEquals(List.of("A", "b", "C"), sent);
    }

    @Test
    void shouldLetNoHeartbeatOvertakeAndNoFragmentWait() {
        send("A", "b");
        cork.send(datagram("c").limit(FRAME + HEADER_LENGTH), nowNs);
        cork.send(datagram("d").put(FRAME + HeaderFlyweight.FLAGS_FIELD_OFFSET, (byte) 0), nowNs);

        assertEquals(List.of("A", "b", "", "d"), sent);
    }

    @Test
    void shouldEndALongWaitForSocketsToSendInTime() {
        try (SocketWaiter waiter = SocketWaiter.open()) {
            atSend = waiter::wake;
            assertTimeoutPreemptively(
                    Duration.ofSeconds(30),
                    () -> {
                        nowNs = System.nanoTime();
                        send("A", "b");
                        waiter.watch(cork);
                        while (!cork.isEmpty()) {
                            waiter.await(TimeUnit.HOURS.toNanos(1));
                        }
                    });
        }
        assertEquals(List.of("A", "b"), sent);
    }

    @Override
    public long patienceNs(
            final int streamId, final DirectBuffer buffer, final int offset, final int length) {
        assertEquals(1, length);
        return Character.isLowerCase(buffer.getByte(offset)) ? PATIENCE_NS : 0;
    }

    @Override
    public boolean isNeeded() {
        return isNeeded;
    }

    @Override
    public void onSent(final boolean isAlone) {
        alone.add(isAlone);
        atSend.run();
    }

    private void send(final String... datagrams) {
        for (final String letters : datagrams) {
            assertEquals(letters.length() * FRAME, cork.send(datagram(letters), nowNs));
        }
    }

    /** In the middle of a buffer, as in a term. */
    private ByteBuffer datagram(final String letters) {
        final ByteBuffer bytes = ByteBuffer.allocateDirect((letters.length() + 1) * FRAME);
        final DataHeaderFlyweight frame = new DataHeaderFlyweight();
        for (int i = 0; i < letters.length(); i++) {
            frame.wrap(bytes, (i + 1) * FRAME, FRAME);
            frame.termOffset(termOffset)
                    .headerType(HeaderFlyweight.HDR_TYPE_DATA)
                    .flags(DataHeaderFlyweight.BEGIN_AND_END_FLAGS)
                    .frameLength(HEADER_LENGTH + 1);
            frame.putByte(HEADER_LENGTH, (byte) letters.charAt(i));
            termOffset += FRAME;
        }
        return bytes.position(FRAME);
    }

    private int onDatagram(final ByteBuffer bytes) {
        final StringBuilder letters = new StringBuilder();
        for (int at = bytes.position() + HEADER_LENGTH; at < bytes.limit(); at += FRAME) {
            letters.append((char) bytes.get(at));
        }
        sent.add(letters.toString());
        return bytes.remaining();
    }
}
