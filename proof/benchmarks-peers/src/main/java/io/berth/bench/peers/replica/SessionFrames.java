package io.berth.bench.peers.replica;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/** The session handshake: a peer repeats its response channel until the leader confirms. */
final class SessionFrames {
    /** The Aeron stream ID for messages to the leader. */
    static final int INGRESS_STREAM = 7001;

    /** The Aeron stream ID for messages from the leader. */
    static final int EGRESS_STREAM = 7002;

    /** The term length that Berth's clients use for their cluster channels. */
    static final String TERM_LENGTH = "|term-length=128k";

    // Marks a handshake frame. No protocol message starts this way, as the schema ID differs.
    private static final long OPEN = 0x6e65_704f_6874_7242L;

    private SessionFrames() {}

    static int encodeOpen(final MutableDirectBuffer buffer, final String channel) {
        buffer.putLong(0, OPEN);
        return Long.BYTES + buffer.putStringAscii(Long.BYTES, channel);
    }

    static int encodeOpened(final MutableDirectBuffer buffer) {
        buffer.putLong(0, OPEN);
        return Long.BYTES;
    }

    static boolean isOpen(final DirectBuffer buffer, final int offset, final int length) {
        return length >= Long.BYTES && buffer.getLong(offset) == OPEN;
    }

    static String channel(final DirectBuffer buffer, final int offset) {
        return buffer.getStringAscii(offset + Long.BYTES);
    }
}
