package io.berth.proof.load;

import io.berth.client.PayloadSource;
import io.berth.worker.history.StreamHash;
import io.berth.worker.sandbox.SyntheticPayload;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A call of a synthetic function, whose payload is the run time in nanoseconds, little-endian. A
 * longer payload also holds the call's index and requests an echo (see {@link SyntheticPayload}).
 */
public final class SyntheticCall implements PayloadSource {
    private static final int ECHO_AT = Long.BYTES;
    private static final int INDEX_AT = ECHO_AT + 8;
    private static final int FILL_AT = SyntheticPayload.MIN_ECHO_LENGTH;

    private final UnsafeBuffer payload;
    private final boolean isGiven;
    private int index;

    /** The call's number in its process's history. */
    long recorded;

    /** The token of the last placement that was recorded in the history. */
    long recordedToken;

    /** The last recorded placement's sequence number in its booking, or 0 without a booking. */
    long recordedRun;

    /** The hash of the result streamed so far, or null if the call does not stream. */
    StreamHash streamed;

    public SyntheticCall(final int index, final long runNs) {
        this(index, runNs, Long.BYTES);
    }

    /** {@code payloadBytes} is 8, or at least {@link SyntheticPayload#MIN_ECHO_LENGTH} to echo. */
    SyntheticCall(final int index, final long runNs, final int payloadBytes) {
        payload = new UnsafeBuffer(new byte[payloadBytes]);
        isGiven = false;
        if (echoes()) {
            payload.putStringWithoutLengthAscii(ECHO_AT, SyntheticPayload.ECHO);
            for (int i = FILL_AT; i < payloadBytes; i++) {
                payload.putByte(i, (byte) i);
            }
        }
        again(index, runNs);
    }

    /** Creates a call of a real function, with a payload that it leaves as it is. */
    SyntheticCall(final int index, final byte[] given) {
        this.index = index;
        payload = new UnsafeBuffer(given);
        isGiven = true;
    }

    /** Reuses this object for another call after its previous call has finished. */
    void again(final int newIndex, final long runNs) {
        index = newIndex;
        recorded = 0;
        recordedToken = 0;
        recordedRun = 0;
        payload.putLong(0, runNs, ByteOrder.LITTLE_ENDIAN);
        if (echoes()) {
            payload.putLong(INDEX_AT, newIndex, ByteOrder.LITTLE_ENDIAN);
        }
    }

    private boolean echoes() {
        return !isGiven && payload.capacity() >= SyntheticPayload.MIN_ECHO_LENGTH;
    }

    /** Whether this is the result that the call must have. */
    boolean isAnsweredBy(final DirectBuffer result, final int offset, final int length) {
        if (!echoes()) {
            return true;
        }
        if (streamed != null) {
            return streamed.value() == new StreamHash().add(payload.byteArray()).value();
        }
        if (result == null || length != payload.capacity()) {
            return false;
        }
        for (int i = 0; i < length; i++) {
            if (result.getByte(offset + i) != payload.getByte(i)) {
                return false;
            }
        }
        return true;
    }

    /** Number of the call in its load. */
    public int index() {
        return index;
    }

    @Override
    public DirectBuffer payloadBuffer() {
        return payload;
    }

    @Override
    public int payloadOffset() {
        return 0;
    }

    @Override
    public int payloadLength() {
        return payload.capacity();
    }
}
