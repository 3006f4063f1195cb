package io.berth.transport;

import static io.aeron.protocol.DataHeaderFlyweight.SESSION_ID_FIELD_OFFSET;
import static io.aeron.protocol.DataHeaderFlyweight.STREAM_ID_FIELD_OFFSET;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.aeron.driver.NetworkPublication;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;
import org.agrona.ErrorHandler;
import org.agrona.collections.BiInt2ObjectMap;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Sends the backlog of an endpoint's stream at the end of a duty cycle. Aeron sends one datagram
 * per stream and cycle, so a long message would cost a cycle, and a wake-up of its receiver, for
 * every frame. Runs on the driver's thread.
 */
final class SendBurst {
    /** Limits how long other work waits. */
    static final int MAX_DATAGRAMS = 32;

    /** A shorter datagram would usually have had room for the next frame. */
    private static final int FULL_LENGTH = 1_024;

    private static final MethodHandle SEND = AeronMember.SEND.handle();

    private final BiInt2ObjectMap<NetworkPublication> publications = new BiInt2ObjectMap<>();
    private final UnsafeBuffer header = new UnsafeBuffer();
    private final SocketWaiter waiter;
    private final NanoClock clock;
    private final ErrorHandler errorHandler;
    private NetworkPublication behind;
    private boolean isRunning;

    SendBurst(final SocketWaiter waiter, final NanoClock clock, final ErrorHandler errorHandler) {
        this.waiter = waiter;
        this.errorHandler = errorHandler;
        this.clock = clock;
    }

    void onAdded(final NetworkPublication publication) {
        publications.put(publication.sessionId(), publication.streamId(), publication);
    }

    void onRemoved(final NetworkPublication publication) {
        publications.remove(publication.sessionId(), publication.streamId());
        if (behind == publication) {
            behind = null;
        }
    }

    /** Schedules a burst if the datagram, which is about to be sent, is full. */
    void onDatagram(final ByteBuffer datagram) {
        if (behind == null && datagram.remaining() >= FULL_LENGTH) {
            header.wrap(datagram, datagram.position(), datagram.remaining());
            behind =
                    publications.get(
                            header.getInt(SESSION_ID_FIELD_OFFSET, LITTLE_ENDIAN),
                            header.getInt(STREAM_ID_FIELD_OFFSET, LITTLE_ENDIAN));
            waiter.schedule(this);
        }
    }

    /** Sends what flow control allows. Must not be called from within the driver's sender. */
    void run() {
        isRunning = true;
        try {
            int sent = 0;
            while (behind != null
                    && sent < MAX_DATAGRAMS
                    && (int) SEND.invokeExact(behind, clock.nanoTime()) > 0) {
                sent++;
            }
        } catch (final Throwable problem) {
            errorHandler.onError(problem);
        } finally {
            behind = null;
            isRunning = false;
            waiter.batch().flush();
        }
    }

    boolean isRunning() {
        return isRunning;
    }

    /**
     * Cancels a scheduled burst, because a closing driver unmaps its publications without removing
     * them.
     */
    void close() {
        behind = null;
    }
}
