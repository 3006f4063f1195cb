package io.berth.transport;

import io.aeron.protocol.DataHeaderFlyweight;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;

/**
 * Drops redundant heartbeats. Aeron sends ten a second per idle stream, and each wakes a process.
 * The first two after data are kept, because they reveal losses. Later ones only prove liveness, so
 * every second one is dropped. Streams that alternate on one endpoint are not filtered.
 */
final class HeartbeatFilter {
    /** The minimum interval between identical heartbeats. It is halved for the first two. */
    static final long APART_NS = TimeUnit.MILLISECONDS.toNanos(190);

    private static final int LENGTH = DataHeaderFlyweight.HEADER_LENGTH;

    private final long[] last = new long[LENGTH / Long.BYTES];
    private long lastNs;

    /** Returns whether the frame is a redundant heartbeat. The time must be monotonic. */
    boolean isNeedless(final ByteBuffer frame, final long nowNs) {
        return isHeartbeat(frame) && isRepeated(frame, nowNs);
    }

    /** A heartbeat is a bare header with a frame length of 0. */
    static boolean isHeartbeat(final ByteBuffer frame) {
        return frame.remaining() == LENGTH && frame.getInt(frame.position()) == 0;
    }

    private boolean isRepeated(final ByteBuffer frame, final long nowNs) {
        boolean isEqual = true;
        for (int i = 0; i < last.length; i++) {
            final long part = frame.getLong(frame.position() + i * Long.BYTES);
            isEqual &= part == last[i];
            last[i] = part;
        }
        if (isEqual && nowNs - lastNs < APART_NS) {
            return true;
        }
        lastNs = isEqual ? nowNs : nowNs - APART_NS / 2;
        return false;
    }
}
