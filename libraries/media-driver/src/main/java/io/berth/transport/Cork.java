package io.berth.transport;

import static io.aeron.protocol.DataHeaderFlyweight.BEGIN_AND_END_FLAGS;
import static io.aeron.protocol.DataHeaderFlyweight.HEADER_LENGTH;
import static io.aeron.protocol.HeaderFlyweight.HDR_TYPE_DATA;

import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import java.nio.ByteBuffer;
import java.util.function.ToIntFunction;
import org.agrona.BitUtil;

/**
 * Holds back non-urgent messages and prepends them to their stream's next datagram, since each
 * datagram wakes a process. Order is preserved. Nothing is held if messages are further apart than
 * their allowed delay. Runs on the driver's thread.
 */
final class Cork {
    private final CorkRule rule;
    private final ToIntFunction<ByteBuffer> socket;
    private final ByteBuffer kept;
    private final DataHeaderFlyweight first;
    private final DataHeaderFlyweight frame = new DataHeaderFlyweight();
    private boolean hadData;
    private long dataNs;
    private long dueNs;

    /** {@code socket} sends a datagram and returns the number of bytes sent. */
    Cork(final CorkRule rule, final int mtuLength, final ToIntFunction<ByteBuffer> socket) {
        this.rule = rule;
        this.socket = socket;
        kept = ByteBuffer.allocateDirect(mtuLength);
        first = new DataHeaderFlyweight(kept);
    }

    /** Sends or holds a datagram. Held bytes count as sent; Aeron retransmits them if lost. */
    int send(final ByteBuffer datagram, final long nowNs) {
        final int length = datagram.remaining();
        final boolean isData = isData(datagram);
        if (!isEmpty() && !(isData && follows(length))) {
            flush(false);
        }
        if (!isData) {
            return socket.applyAsInt(datagram);
        }
        final long patienceNs = patienceNs(datagram);
        final boolean waits = patienceNs > 0 && hadData && nowNs - dataNs < patienceNs;
        hadData = true;
        dataNs = nowNs;
        if (isEmpty()) {
            if (!waits) {
                return socket.applyAsInt(datagram);
            }
            dueNs = nowNs + patienceNs;
        }
        kept.put(datagram);
        if (!waits) {
            flush(false);
        }
        return length;
    }

    boolean isEmpty() {
        return kept.position() == 0;
    }

    /** Sends the held data if due. Returns the time until it is due, at most {@code mostNs}. */
    long poll(final long nowNs, final long mostNs) {
        if (!isEmpty() && (nowNs - dueNs >= 0 || rule.isNeeded())) {
            flush(true);
        }
        return isEmpty() ? mostNs : Math.min(mostNs, dueNs - nowNs);
    }

    /** Flushes the held data. Must be called before the socket is closed. */
    void close() {
        if (!isEmpty()) {
            flush(true);
        }
    }

    private void flush(final boolean isAlone) {
        try {
            socket.applyAsInt(kept.flip());
        } finally {
            kept.clear();
        }
        rule.onSent(isAlone);
    }

    private boolean isData(final ByteBuffer datagram) {
        frame.wrap(datagram, datagram.position(), datagram.remaining());
        return frame.capacity() > HEADER_LENGTH
                && frame.capacity() <= kept.capacity()
                && frame.headerType() == HDR_TYPE_DATA;
    }

    /** Returns whether the current frame fits and directly continues the held data in its term. */
    private boolean follows(final int length) {
        return length <= kept.remaining()
                && frame.sessionId() == first.sessionId()
                && frame.streamId() == first.streamId()
                && frame.termId() == first.termId()
                && frame.termOffset() == first.termOffset() + kept.position();
    }

    /** Returns the shortest allowed delay of the datagram's messages. */
    private long patienceNs(final ByteBuffer datagram) {
        long leastNs = Long.MAX_VALUE;
        int at = datagram.position();
        while (at < datagram.limit() && leastNs > 0) {
            frame.wrap(datagram, at, datagram.limit() - at);
            if (frame.headerType() != HDR_TYPE_DATA || frame.flags() != BEGIN_AND_END_FLAGS) {
                return 0;
            }
            final int length = frame.frameLength() - HEADER_LENGTH;
            leastNs =
                    Math.min(
                            leastNs,
                            rule.patienceNs(frame.streamId(), frame, HEADER_LENGTH, length));
            at += BitUtil.align(frame.frameLength(), FrameDescriptor.FRAME_ALIGNMENT);
        }
        return leastNs;
    }
}
