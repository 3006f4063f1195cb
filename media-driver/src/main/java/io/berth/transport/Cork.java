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
 * Keeps messages that nobody waits for until the next datagram of their stream leaves, and puts
 * them in front of it. A datagram costs far more than its bytes: it wakes a process. To Aeron this
 * is a network with a short delay; the order stays. Nothing is kept where messages are further
 * apart than they may wait. On the driver's thread.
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

    /**
     * @param socket sends a datagram, and says how many bytes have left.
     */
    Cork(final CorkRule rule, final int mtuLength, final ToIntFunction<ByteBuffer> socket) {
        this.rule = rule;
        this.socket = socket;
        kept = ByteBuffer.allocateDirect(mtuLength);
        first = new DataHeaderFlyweight(kept);
    }

    /**
     * @return bytes that count as sent; what is kept and then lost is asked for again.
     */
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

    /** Sends what may wait no longer. @return time until the rest is due, at most this. */
    long poll(final long nowNs, final long mostNs) {
        if (!isEmpty() && (nowNs - dueNs >= 0 || rule.isNeeded())) {
            flush(true);
        }
        return isEmpty() ? mostNs : Math.min(mostNs, dueNs - nowNs);
    }

    /** Before the socket is closed. */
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

    /** A datagram is one piece of one term. */
    private boolean follows(final int length) {
        return length <= kept.remaining()
                && frame.sessionId() == first.sessionId()
                && frame.streamId() == first.streamId()
                && frame.termId() == first.termId()
                && frame.termOffset() == first.termOffset() + kept.position();
    }

    /** The least of its messages. */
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
