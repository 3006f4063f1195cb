package io.berth.bench.peers.replica;

import java.nio.ByteOrder;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * The entry format for logs other than Aeron Cluster's. A header holds the timestamp, session and
 * kind, which Aeron Cluster would supply. The message follows as its sender encoded it.
 */
public final class LogEntry {
    public static final int HEADER_LENGTH = 24;

    /** The kind of entry that carries a message from a session. */
    public static final int MESSAGE = 1;

    /** The kind of entry that reports a closed session. */
    public static final int SESSION_CLOSED = 2;

    /** The kind of entry for an expired timer; the session field holds the timer ID. */
    public static final int TIMER = 3;

    /** The kind of entry that starts a leadership term; the session field holds the term. */
    public static final int NEW_TERM = 4;

    private static final int TIMESTAMP = 0;
    private static final int SUBJECT = 8;
    private static final int KIND = 16;
    private static final ByteOrder ORDER = ByteOrder.LITTLE_ENDIAN;

    private LogEntry() {}

    /**
     * Writes the header.
     *
     * @param timestampNs the leader's time when it proposes the entry.
     * @param subject the session ID, timer ID or term.
     */
    public static void encodeHeader(
            final MutableDirectBuffer buffer,
            final int offset,
            final long timestampNs,
            final long subject,
            final int kind) {
        buffer.putLong(offset + TIMESTAMP, timestampNs, ORDER);
        buffer.putLong(offset + SUBJECT, subject, ORDER);
        buffer.putLong(offset + KIND, kind, ORDER);
    }

    static long timestampNs(final DirectBuffer buffer, final int offset) {
        return buffer.getLong(offset + TIMESTAMP, ORDER);
    }

    static long subject(final DirectBuffer buffer, final int offset) {
        return buffer.getLong(offset + SUBJECT, ORDER);
    }

    static int kind(final DirectBuffer buffer, final int offset) {
        return (int) buffer.getLong(offset + KIND, ORDER);
    }
}
