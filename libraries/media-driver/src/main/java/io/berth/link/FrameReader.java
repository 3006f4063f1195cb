package io.berth.link;

import java.nio.ByteOrder;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Splits a link's bytes into frames. A frame begins with a little-endian int32, whose highest byte
 * is the type and whose other bytes are the length of the body. Memory grows only with the bytes
 * that have arrived.
 */
public final class FrameReader {
    static final int HEADER_LENGTH = Integer.BYTES;

    private static final int LENGTH_BITS = 24;
    private static final byte[] NOTHING = {};

    private final ByteQueue partial = new ByteQueue();
    private final UnsafeBuffer view = new UnsafeBuffer(NOTHING);
    private final int longestBody;
    private final Handler handler;

    /** Receives a frame's body, which is valid only during the call. */
    public interface Handler {
        void onFrame(int type, DirectBuffer buffer, int offset, int length);
    }

    public FrameReader(final int longestBody, final Handler handler) {
        this.longestBody = longestBody;
        this.handler = handler;
    }

    public static int header(final int type, final int length) {
        return type << LENGTH_BITS | length;
    }

    /** Passes on each frame that these bytes complete. Returns false if one is too long. */
    public boolean read(final byte[] bytes, final int length) {
        int at = 0;
        while (partial.length() > 0 && at < length) {
            final int taken = Math.min(length - at, wanted() - partial.length());
            partial.withRoomFor(taken).put(bytes, at, taken);
            at += taken;
            if (wanted() > HEADER_LENGTH + longestBody) {
                return false;
            }
            if (partial.length() == wanted()) {
                final int whole = partial.length();
                split(partial.buffer().clear().array(), 0, whole);
            }
        }
        return split(bytes, at, length);
    }

    /** Returns the length at which the partial frame, or its header, is complete. */
    private int wanted() {
        return HEADER_LENGTH
                + (partial.length() < HEADER_LENGTH ? 0 : lengthIn(partial.buffer().getInt(0)));
    }

    private boolean split(final byte[] bytes, final int start, final int end) {

        view.wrap(bytes);
        int at = start;
        while (end - at >= HEADER_LENGTH) {
            final int header = view.getInt(at, ByteOrder.LITTLE_ENDIAN);
            final int length = lengthIn(header);
            if (length > longestBody) {
                return false;
            }
            if (length > end - at - HEADER_LENGTH) {
                break;
            }
            handler.onFrame(header >>> LENGTH_BITS, view, at + HEADER_LENGTH, length);
            at += HEADER_LENGTH + length;
        }
        view.wrap(NOTHING);
        if (at < end) {
            partial.withRoomFor(end - at).put(bytes, at, end - at);
        }
        return true;
    }

    private static int lengthIn(final int header) {
        return header & (1 << LENGTH_BITS) - 1;
    }

    void trim() {
        partial.trim();
    }

    /** Returns the bytes of memory that hold an incomplete frame. */
    public int capacity() {
        return partial.capacity();
    }
}
