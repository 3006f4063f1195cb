package io.berth.transport;

import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.berth.link.DatagramLinks;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Drops most heartbeats of a session's stream on a link. A link loses datagrams only when it
 * breaks, so heartbeats merely prove liveness, as data does. An idle worker's pulses replace nearly
 * all of them. Streams that alternate on one endpoint are not filtered.
 */
final class LinkedHeartbeats {
    /** A node drops a stream after 2 s of silence, and its sender may stall for most of that. */
    static final long TO_NODE_NS = TimeUnit.MILLISECONDS.toNanos(350);

    /** Clients and workers wait at least 5 s. */
    static final long FROM_NODE_NS = TimeUnit.SECONDS.toNanos(1);

    private final UnsafeBuffer header = new UnsafeBuffer();
    private long stream;
    private long sentNs;

    /** Returns whether the frame is a redundant heartbeat. The time must be monotonic. */
    boolean isNeedless(final ByteBuffer frame, final long nowNs) {
        if (frame.remaining() < DataHeaderFlyweight.HEADER_LENGTH) {
            return false;
        }
        header.wrap(frame, frame.position(), frame.remaining());
        final int streamId =
                header.getInt(DataHeaderFlyweight.STREAM_ID_FIELD_OFFSET, ByteOrder.LITTLE_ENDIAN);
        final long ids = header.getLong(DataHeaderFlyweight.SESSION_ID_FIELD_OFFSET);
        if (ids == stream
                && HeartbeatFilter.isHeartbeat(frame)
                && (header.getByte(HeaderFlyweight.FLAGS_FIELD_OFFSET)
                                & DataHeaderFlyweight.EOS_FLAG)
                        == 0
                && DatagramLinks.isOfSession(streamId)
                && nowNs - sentNs
                        < (streamId == DatagramLinks.INGRESS_STREAM_ID
                                ? TO_NODE_NS
                                : FROM_NODE_NS)) {
            return true;
        }
        stream = ids;
        sentNs = nowNs;
        return false;
    }
}
