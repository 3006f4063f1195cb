package io.berth.isolation;

import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;

/** Holds as much of a guest's unread output as a pipe would. Thread safe. */
class OutputRing extends InputStream {
    private final byte[] ring = new byte[64 << 10];
    private final Runnable onRoom;
    private int first;
    private int length;
    private boolean isDropping;
    private boolean isSealed;

    /**
     * @param onRoom runs when a read makes room in a full ring. It must not block.
     */
    OutputRing(final Runnable onRoom) {
        this.onRoom = onRoom;
    }

    /** Takes up to {@code wanted} bytes without waiting, and returns how many had room. */
    synchronized int offer(final ByteBuf bytes, final int wanted) {
        final int count = Math.min(wanted, ring.length - length);
        final int at = (first + length) % ring.length;
        final int beforeEnd = Math.min(count, ring.length - at);
        bytes.readBytes(ring, at, beforeEnd).readBytes(ring, 0, count - beforeEnd);
        length += count;
        notifyAll();
        return count;
    }

    /** Waits for room. The caller holds the lock, and notifies readers after its last byte. */
    void keep(final byte next) throws InterruptedException {
        while (length == ring.length && !isDropping) {
            notifyAll();
            wait();
        }
        if (length < ring.length) {
            ring[(first + length++) % ring.length] = next;
        }
    }

    /** Drops output that finds no room, because runc does not exit while its pipe is full. */
    synchronized void stopWaiting() {
        isDropping = true;
        notifyAll();
    }

    /** Ends the stream after the output so far, because the guest has ended. */
    synchronized void seal() {
        isSealed = true;
        stopWaiting();
    }

    @Override
    public synchronized int available() {
        return length;
    }

    @Override
    public int read() throws IOException {
        final byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
    }

    @Override
    public synchronized int read(final byte[] into, final int offset, final int wanted)
            throws IOException {
        try {
            while (length == 0 && wanted > 0) {
                if (isSealed) {
                    return -1;
                }
                wait();
            }
        } catch (final InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        }
        final int count = Math.min(Math.min(wanted, length), ring.length - first);
        if (length == ring.length) {
            onRoom.run();
        }
        System.arraycopy(ring, first, into, offset, count);
        first = (first + count) % ring.length;
        length -= count;
        notifyAll();
        return count;
    }
}
