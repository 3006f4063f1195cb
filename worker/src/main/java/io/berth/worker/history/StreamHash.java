package io.berth.worker.history;

import java.util.zip.CRC32C;
import org.agrona.DirectBuffer;

/** As {@link ResultHash} for a result that is read as a stream, however it is cut into parts. */
public final class StreamHash {
    private final CRC32C crc = new CRC32C();
    private long length;

    /** The next bytes. */
    public StreamHash add(final byte[] part) {
        crc.update(part);
        length += part.length;
        return this;
    }

    /** The next bytes. */
    public StreamHash add(final DirectBuffer buffer, final int offset, final int count) {
        final byte[] part = new byte[count];
        buffer.getBytes(offset, part);
        return add(part);
    }

    /** Of all bytes so far; never 0. */
    public long value() {
        return (length + 1) << Integer.SIZE | crc.getValue();
    }
}
