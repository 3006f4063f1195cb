package io.berth.wire;

import io.berth.schemas.payload.BooleanType;
import io.berth.schemas.payload.ChunkDecoder;
import io.berth.schemas.payload.ChunkEncoder;
import io.berth.schemas.payload.CreditEncoder;
import io.berth.schemas.payload.MessageHeaderEncoder;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;

/** Encodes and verifies Chunk and Credit messages, for both directions. Not thread-safe. */
public final class TransferCodec {
    private final MutableDirectBuffer buffer = new ExpandableArrayBuffer();
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final ChunkEncoder chunk = new ChunkEncoder();
    private final CreditEncoder credit = new CreditEncoder();
    private final Crc32c crc = new Crc32c();

    /** Returns the buffer with the last encoded message at offset 0. */
    public DirectBuffer buffer() {
        return buffer;
    }

    /** Encodes a Chunk message and returns its length. */
    public int chunk(
            final long transferId,
            final int position,
            final DirectBuffer bytes,
            final int offset,
            final int length) {
        chunk.wrapAndApplyHeader(buffer, 0, header)
                .transferId(transferId)
                .position(position)
                .checksum(crc.compute(bytes, offset, length) ^ position)
                .putBody(bytes, offset, length);
        return chunk.limit();
    }

    /** Encodes a Credit message and returns its length. */
    public int credit(final long transferId, final ReceiveWindow window) {
        credit.wrapAndApplyHeader(buffer, 0, header)
                .transferId(transferId)
                .received(window.received())
                .upTo(window.upTo())
                .hasGap(window.hasGap() ? BooleanType.TRUE : BooleanType.FALSE);
        return credit.limit();
    }

    /** Whether the chunk's checksum matches its body and position. */
    public boolean isWhole(final ChunkDecoder message) {
        final int length = message.bodyLength();
        final long sum = crc.compute(message.buffer(), offsetOfLast(length, message), length);
        return (sum ^ message.position()) == message.checksum();
    }

    /** Returns the buffer offset of the last {@code bytes} bytes of the chunk's body. */
    public static int offsetOfLast(final int bytes, final ChunkDecoder message) {
        return message.limit() + ChunkDecoder.bodyHeaderLength() + message.bodyLength() - bytes;
    }
}
