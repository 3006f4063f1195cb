package io.berth.transport;

import static io.aeron.protocol.DataHeaderFlyweight.HEADER_LENGTH;
import static io.aeron.protocol.HeaderFlyweight.HDR_TYPE_DATA;
import static io.aeron.protocol.HeaderFlyweight.HDR_TYPE_PAD;
import static io.aeron.protocol.HeaderFlyweight.HDR_TYPE_RTTM;
import static io.aeron.protocol.HeaderFlyweight.HDR_TYPE_SETUP;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.logbuffer.LogBufferDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.RttMeasurementFlyweight;
import io.aeron.protocol.SetupFlyweight;
import org.agrona.BitUtil;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Checks the frames in a received datagram. Aeron 1.51 looks only at the version of the first, and
 * copies the rest into a term buffer, where a wrong length would mislead the subscriber.
 */
final class DatagramCheck {
    private DatagramCheck() {}

    static boolean isWellFormed(final UnsafeBuffer datagram, final int length) {
        return switch (FrameDescriptor.frameType(datagram, 0)) {
            case HDR_TYPE_DATA, HDR_TYPE_PAD ->
                    length >= HEADER_LENGTH && hasWholeFrames(datagram, length);
            case HDR_TYPE_SETUP ->
                    length >= SetupFlyweight.HEADER_LENGTH && isOffset(termOffset(datagram, 0));
            case HDR_TYPE_RTTM -> length >= RttMeasurementFlyweight.HEADER_LENGTH;
            default -> true;
        };
    }

    private static boolean hasWholeFrames(final UnsafeBuffer datagram, final int length) {
        final int first = termOffset(datagram, 0);
        if (!isOffset(first) || length % FrameDescriptor.FRAME_ALIGNMENT != 0) {
            return false;
        }
        final boolean isHeartbeat =
                length == HEADER_LENGTH && datagram.getInt(0, LITTLE_ENDIAN) == 0;
        int at = 0;
        while (at < length && !isHeartbeat) {
            final int frameLength = datagram.getInt(at, LITTLE_ENDIAN);
            final int type = FrameDescriptor.frameType(datagram, at);
            if (frameLength < HEADER_LENGTH || termOffset(datagram, at) != first + at) {
                return false;
            }
            if (type == HDR_TYPE_PAD) {
                // Only the header of padding is sent, and nothing follows it.
                return at + HEADER_LENGTH == length
                        && frameLength <= LogBufferDescriptor.TERM_MAX_LENGTH - first - at;
            }
            if (type != HDR_TYPE_DATA || frameLength > length - at) {
                return false;
            }
            at += BitUtil.align(frameLength, FrameDescriptor.FRAME_ALIGNMENT);
        }
        return true;
    }

    /** Reads the term offset, which SETUP and data frames store at the same position. */
    private static int termOffset(final UnsafeBuffer datagram, final int at) {
        return datagram.getInt(at + DataHeaderFlyweight.TERM_OFFSET_FIELD_OFFSET, LITTLE_ENDIAN);
    }

    private static boolean isOffset(final int termOffset) {
        return termOffset >= 0
                && termOffset <= LogBufferDescriptor.TERM_MAX_LENGTH
                && termOffset % FrameDescriptor.FRAME_ALIGNMENT == 0;
    }
}
