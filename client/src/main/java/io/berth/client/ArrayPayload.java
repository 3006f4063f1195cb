package io.berth.client;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** A payload in an array, which one thread may still be filling. */
final class ArrayPayload implements PayloadSource {
    private final UnsafeBuffer buffer;
    private volatile int available;

    ArrayPayload(final byte[] bytes, final int available) {
        buffer = new UnsafeBuffer(bytes);
        this.available = available;
    }

    boolean isFull() {
        return available == buffer.capacity();
    }

    /** Appends the bytes of one read from the stream. */
    void readFrom(final InputStream in) throws IOException {
        final int read = in.read(buffer.byteArray(), available, buffer.capacity() - available);
        if (read < 0) {
            throw new EOFException(
                    "the payload ends after " + available + " of " + buffer.capacity() + " bytes");
        }
        available += read;
    }

    @Override
    public DirectBuffer payloadBuffer() {
        return buffer;
    }

    @Override
    public int payloadOffset() {
        return 0;
    }

    @Override
    public int payloadLength() {
        return buffer.capacity();
    }

    @Override
    public int payloadAvailable() {
        return available;
    }
}
