package io.berth.link;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;

/**
 * A process's statement that it receives a stream at an address. Behind NAT, many processes have
 * the same address, so the stream's random ID tells them apart, and keeps others from claiming it.
 *
 * @param streamId at least {@link #FIRST_STREAM}, or {@link #ALL_STREAMS} for a node's ephemeral
 *     port.
 */
record Claim(InetSocketAddress address, int streamId) {
    /**
     * Sessions receive their responses on streams from this ID on, and Aeron's own are below it.
     */
    static final int FIRST_STREAM = 1 << 16;

    static final int ALL_STREAMS = 0;

    private static final int FIXED_LENGTH = Integer.BYTES + Short.BYTES;

    /** Returns null if the body is malformed. */
    static Claim read(final DirectBuffer buffer, final int offset, final int length) {
        if (length < FIXED_LENGTH) {
            return null;
        }
        final byte[] host = new byte[length - FIXED_LENGTH];
        buffer.getBytes(offset + FIXED_LENGTH, host);
        try {
            return new Claim(
                    new InetSocketAddress(
                            InetAddress.getByAddress(host),
                            Short.toUnsignedInt(
                                    buffer.getShort(
                                            offset + Integer.BYTES, ByteOrder.LITTLE_ENDIAN))),
                    buffer.getInt(offset, ByteOrder.LITTLE_ENDIAN));
        } catch (final UnknownHostException wrongLength) {
            return null;
        }
    }

    /** Closes a full link, because only a new one would repeat the claims. */
    void send(final Link link, final int type) {
        final byte[] host = address.getAddress().getAddress();
        final ByteBuffer frame = link.begin(type, FIXED_LENGTH + host.length);
        if (frame == null) {
            link.close("it is full");
        } else {
            frame.putInt(streamId).putShort((short) address.getPort()).put(host);
        }
    }
}
