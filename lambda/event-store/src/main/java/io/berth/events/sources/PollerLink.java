package io.berth.events.sources;

import io.berth.concurrent.BackgroundThread;
import io.berth.events.wire.Cbor;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.concurrent.Executor;

/**
 * One end of the pipes between a member and its poller process. One thread receives, and any may
 * send.
 */
final class PollerLink {
    /** Holds the largest event or result, and the settings of all brokers. */
    private static final int MAX_MESSAGE_BYTES = Poller.MAX_RECORD_BYTES + (1 << 20);

    private final DataInputStream in;
    private final DataOutputStream out;
    private final Executor writer = BackgroundThread.onDemand("berth-pollers-send");

    PollerLink(final InputStream in, final OutputStream out) {
        this.in = new DataInputStream(new BufferedInputStream(in));
        this.out = new DataOutputStream(new BufferedOutputStream(out));
    }

    /** Queues a message without blocking. */
    void send(final PollerMessage message) {
        send(message, () -> {});
    }

    /** Queues a message, and runs {@code then} when it has been written or dropped. */
    void send(final PollerMessage message, final Runnable then) {
        writer.execute(
                () -> {
                    try {
                        final byte[] bytes = Cbor.write(message);
                        out.writeInt(bytes.length);
                        out.write(bytes);
                        out.flush();
                    } catch (final IOException closed) {
                        // The receiving thread notices that the other process has exited.
                    } finally {
                        then.run();
                    }
                });
    }

    /**
     * Waits for the next message. Throws if the other process has exited or has written anything
     * else.
     */
    PollerMessage receive() throws IOException {
        final int length = in.readInt();
        if (length < 0 || length > MAX_MESSAGE_BYTES) {
            throw new IOException("a message has a length of " + length + " bytes");
        }
        final byte[] bytes = new byte[length];
        in.readFully(bytes);
        try {
            return Cbor.read(bytes, PollerMessage.class);
        } catch (final IllegalArgumentException malformed) {
            throw new IOException(malformed);
        }
    }
}
