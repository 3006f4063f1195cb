package io.berth.client.transport;

import java.nio.ByteBuffer;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.MessageHandler;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.ringbuffer.OneToOneRingBuffer;
import org.agrona.concurrent.ringbuffer.RingBuffer;
import org.agrona.concurrent.ringbuffer.RingBufferDescriptor;

/**
 * Carries messages from one duty cycle to another in the same process. A message is copied, but a
 * large body beside it is only lent.
 */
public final class MessagePipe {
    private static final int PLAIN = 1;
    private static final int WITH_BODY = 2;
    private static final int MESSAGES_PER_POLL = 256;

    private final RingBuffer ring =
            new OneToOneRingBuffer(
                    new UnsafeBuffer(
                            ByteBuffer.allocateDirect(
                                    PayloadChannels.TERM_LENGTH
                                            + RingBufferDescriptor.TRAILER_LENGTH)));
    private final Queue<byte[]> bodies = new ConcurrentLinkedQueue<>();
    private final MessageHandler handler = this::onMessage;
    private final Runnable wakeReader;
    private Reader reader;

    /** Receives the messages of a pipe. */
    @FunctionalInterface
    public interface Reader {
        /** The message is valid only during the call. {@code lent} is null if it has no body. */
        void onMessage(DirectBuffer buffer, int offset, int length, byte[] lent);
    }

    MessagePipe(final Runnable wakeReader) {
        this.wakeReader = wakeReader;
    }

    /**
     * Sends a message, and returns false if the pipe is full.
     *
     * @param lent a body that nobody changes any more, or null.
     */
    public boolean offer(final DirectBuffer message, final int length, final byte[] lent) {
        final int index = ring.tryClaim(lent == null ? PLAIN : WITH_BODY, length);
        if (index < 0) {
            return false;
        }
        ring.buffer().putBytes(index, message, 0, length);
        if (lent != null) {
            bodies.add(lent);
        }
        ring.commit(index);
        wakeReader.run();
        return true;
    }

    /** Passes on the waiting messages, and returns their number. */
    public int poll(final Reader to) {
        reader = to;
        return ring.read(handler, MESSAGES_PER_POLL);
    }

    /** Whether a poll has left messages, as it does at the end of the ring. */
    public boolean hasMore() {
        return ring.size() > 0;
    }

    private void onMessage(
            final int type, final DirectBuffer buffer, final int offset, final int length) {
        reader.onMessage(buffer, offset, length, type == PLAIN ? null : bodies.remove());
    }
}
