package io.berth.node.disk;

import io.aeron.archive.checksum.Checksum;
import io.aeron.protocol.DataHeaderFlyweight;
import java.util.zip.CRC32C;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The CRC-32C that the archive stores with each frame and catalog entry. Aeron passes only the
 * payload, but this also covers the length and flags in the preceding 32-byte header, which cannot
 * be derived from the position. Thread-safe.
 */
public final class FrameChecksum implements Checksum {
    static final int HEADER = DataHeaderFlyweight.HEADER_LENGTH;

    private static final ThreadLocal<FrameChecksum.Scratch> SCRATCH =
            ThreadLocal.withInitial(Scratch::new);

    private static final class Scratch {
        private final UnsafeBuffer record = new UnsafeBuffer();
        private final CRC32C crc = new CRC32C();
        private byte[] bytes = new byte[2048];
    }

    @Override
    public int compute(final long address, final int offset, final int length) {
        final Scratch scratch = SCRATCH.get();
        if (scratch.bytes.length < HEADER + length) {
            scratch.bytes = new byte[HEADER + length];
        }
        scratch.record.wrap(address + offset - HEADER, HEADER + length);
        scratch.record.getBytes(0, scratch.bytes, 0, HEADER + length);
        return of(scratch.crc, scratch.bytes, 0, length);
    }

    /** Returns the checksum of the record whose header begins at this offset. */
    static int of(final CRC32C crc, final byte[] bytes, final int header, final int payloadLength) {
        crc.reset();
        crc.update(bytes, header, Integer.BYTES);
        crc.update(bytes, header + DataHeaderFlyweight.FLAGS_FIELD_OFFSET, 1);
        crc.update(bytes, header + HEADER, payloadLength);
        return (int) crc.getValue();
    }
}
