package io.berth.worker.repeat;

import io.berth.repeat.PastRun;
import java.nio.ByteBuffer;

/** A ring buffer of recent results. It is off-heap so that garbage collections don't copy them. */
final class ResultRing {
    /** The position returned for a result that could not be stored. */
    static final long NOWHERE = -1;

    private final int capacity;
    private ByteBuffer ring;
    private long end;

    ResultRing(final int capacity) {
        this.capacity = capacity;
    }

    /**
     * @return the position to pass to {@link #get}.
     */
    long add(final PastRun run) {
        final byte[] head = run.head();
        final int length = head.length + run.streamed().length + run.body().length;
        final int room = Integer.BYTES + length;
        if (room > capacity || !isAllocated()) {
            return NOWHERE;
        }
        final long left = capacity - end % capacity;
        final long position = room > left ? end + left : end;
        ring.position((int) (position % capacity))
                .putInt(length)
                .put(head)
                .put(run.streamed())
                .put(run.body());
        end = position + room;
        return position;
    }

    private boolean isAllocated() {
        try {
            ring = ring == null ? ByteBuffer.allocateDirect(capacity) : ring;
            return true;
        } catch (final OutOfMemoryError takenByHandlers) {
            return false;
        }
    }

    /**
     * @return null if the result was not stored or has been overwritten.
     */
    byte[] get(final long position) {
        if (position == NOWHERE || end - position > capacity) {
            return null;
        }
        final byte[] bytes = new byte[ring.position((int) (position % capacity)).getInt()];
        ring.get(bytes);
        return bytes;
    }
}
