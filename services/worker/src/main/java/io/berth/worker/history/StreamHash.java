package io.berth.worker.history;

import java.util.zip.CRC32C;
import org.agrona.DirectBuffer;

/** Hashes a streamed result, independently of how it is split into parts. */
public final class StreamHash {
    private final CRC32C crc = new CRC32C();
    private long length;

    public StreamHash add(final byte[] part) {
        crc.update(part);
        length += part.length;
        return this;
    }

    public StreamHash add(final DirectBuffer buffer, final int offset, final int count) {
        final byte[] part = new byte[count];
        buffer.getBytes(offset, part);
        return add(part);
    }

    /** Returns the hash of all bytes added so far, which is never 0. */
    public long value() {
        return (length + 1) << Integer.SIZE | crc.getValue();
    }
}
