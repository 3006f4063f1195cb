package io.berth.worker.protocol;

import io.berth.schemas.payload.RunDecoder;
import org.agrona.DirectBuffer;

/**
 * Caches the verified placement of a booking. All its runs carry the same placement, so later runs
 * need only a comparison instead of a MAC check.
 */
final class VerifiedPlacement {
    /** The number of longs in a Run before the first field that a caller may set. */
    private static final int HEAD = RunDecoder.functionIdEncodingOffset() / Long.BYTES;

    private static final int TAIL_OFFSET = RunDecoder.timeoutNsEncodingOffset();

    /** The number of longs from the timeout field up to the payload's checksum. */
    private static final int TAIL =
            (RunDecoder.checksumEncodingOffset() - TAIL_OFFSET) / Long.BYTES;

    private final long[] head = new long[HEAD];
    private final long[] tail = new long[TAIL];

    void remember(final RunDecoder run) {
        final DirectBuffer buffer = run.buffer();
        for (int i = 0; i < HEAD; i++) {
            head[i] = buffer.getLong(run.offset() + i * Long.BYTES);
        }
        for (int i = 0; i < TAIL; i++) {
            tail[i] = buffer.getLong(run.offset() + TAIL_OFFSET + i * Long.BYTES);
        }
    }

    /** Compares in constant time, so that timing does not reveal parts of the certificate. */
    boolean isOf(final RunDecoder run) {
        final DirectBuffer buffer = run.buffer();
        long difference = 0;
        for (int i = 0; i < HEAD; i++) {
            difference |= head[i] ^ buffer.getLong(run.offset() + i * Long.BYTES);
        }
        for (int i = 0; i < TAIL; i++) {
            difference |= tail[i] ^ buffer.getLong(run.offset() + TAIL_OFFSET + i * Long.BYTES);
        }
        return difference == 0;
    }
}
