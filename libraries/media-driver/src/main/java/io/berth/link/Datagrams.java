package io.berth.link;

import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.agrona.collections.Hashing;

/** Reads the first header of one of Aeron's datagrams, which begins at its buffer's position. */
final class Datagrams {
    /** The shortest frame that names a stream: a response setup. */
    static final int SHORTEST = 20;

    /**
     * Where the frames from a receiver to a sender have their session ID. The stream ID follows it.
     */
    private static final int CONTROL_SESSION_OFFSET = 8;

    private Datagrams() {}

    static boolean isSetup(final ByteBuffer datagram) {
        return typeOf(datagram) == HeaderFlyweight.HDR_TYPE_SETUP;
    }

    /** Returns whether the datagram goes from a stream's sender to its receiver. */
    static boolean isForReceiver(final int type) {
        return type == HeaderFlyweight.HDR_TYPE_DATA
                || type == HeaderFlyweight.HDR_TYPE_PAD
                || type == HeaderFlyweight.HDR_TYPE_SETUP;
    }

    static int typeOf(final ByteBuffer datagram) {
        return intAt(datagram, HeaderFlyweight.VERSION_FIELD_OFFSET) >>> Short.SIZE;
    }

    static int streamIdOf(final ByteBuffer datagram) {
        return intAt(datagram, sessionOffset(datagram) + Integer.BYTES);
    }

    /** Returns the session ID and the stream ID, by which Aeron finds a stream. */
    static long streamOf(final ByteBuffer datagram) {
        return Hashing.compoundKey(intAt(datagram, sessionOffset(datagram)), streamIdOf(datagram));
    }

    private static int sessionOffset(final ByteBuffer datagram) {
        return isForReceiver(typeOf(datagram))
                ? DataHeaderFlyweight.SESSION_ID_FIELD_OFFSET
                : CONTROL_SESSION_OFFSET;
    }

    static int intAt(final ByteBuffer datagram, final int offset) {
        final int value = datagram.getInt(datagram.position() + offset);
        return datagram.order() == ByteOrder.LITTLE_ENDIAN ? value : Integer.reverseBytes(value);
    }
}
