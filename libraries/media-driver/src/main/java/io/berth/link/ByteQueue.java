package io.berth.link;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** Bytes that wait for their turn. It holds memory only while it is in use. */
final class ByteQueue {
    private static final int LEAST_CAPACITY = 512;

    private ByteBuffer bytes;
    private boolean wasUsed;

    int length() {
        return bytes == null ? 0 : bytes.position();
    }

    /** Returns the buffer, with room for this many bytes at its position. */
    ByteBuffer withRoomFor(final int more) {
        wasUsed = true;
        if (bytes == null || bytes.remaining() < more) {
            final int capacity = Math.max(LEAST_CAPACITY, Math.max(2 * length(), length() + more));
            final ByteBuffer larger = ByteBuffer.allocate(capacity).order(ByteOrder.LITTLE_ENDIAN);
            bytes = bytes == null ? larger : larger.put(bytes.flip());
        }
        return bytes;
    }

    /** Returns the buffer of a queue that is not empty. Its position is the end of the bytes. */
    ByteBuffer buffer() {
        return bytes;
    }

    /** Frees the memory if the queue is empty, and has not been used since the last call. */
    void trim() {
        if (!wasUsed && length() == 0) {
            bytes = null;
        }
        wasUsed = false;
    }

    int capacity() {
        return bytes == null ? 0 : bytes.capacity();
    }
}
