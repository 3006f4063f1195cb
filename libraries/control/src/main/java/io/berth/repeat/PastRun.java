package io.berth.repeat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.schemas.payload.RunEnd;
import io.berth.wire.PayloadLimits;
import io.berth.wire.ResultAttributes;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

/**
 * The outcome of a finished run, which a worker keeps to respond to retries.
 *
 * @param version the published version that ran, or 0 for $LATEST.
 * @param streamed the bytes that the run streamed to its caller before it finished.
 * @param body the result, the rest of the stream, or the error text.
 */
public record PastRun(
        RunEnd end,
        int version,
        long invocationId,
        long durationNs,
        ResultAttributes attributes,
        byte[] streamed,
        byte[] body) {
    /** Encodes all fields except {@link #streamed} and {@link #body}, which are sent uncopied. */
    public byte[] head() {
        final byte[][] texts = {
            attributes.contentType().getBytes(UTF_8),
            attributes.errorType().getBytes(UTF_8),
            attributes.logTail()
        };
        final int fixed = 1 + 2 * Long.BYTES + 6 * Integer.BYTES;
        final ByteBuffer head =
                ByteBuffer.allocate(fixed + texts[0].length + texts[1].length + texts[2].length);
        head.put((byte) end.value()).putInt(version).putLong(invocationId).putLong(durationNs);
        for (final byte[] text : texts) {
            head.putInt(text.length).put(text);
        }
        return head.putInt(streamed.length).putInt(body.length).array();
    }

    /**
     * @throws IOException if the bytes are malformed or truncated.
     */
    public static PastRun read(final InputStream bytes) throws IOException {
        final DataInputStream in = new DataInputStream(bytes);
        final RunEnd end = RunEnd.get((short) in.readUnsignedByte());
        final int version = in.readInt();
        final long invocationId = in.readLong();
        final long durationNs = in.readLong();
        final ResultAttributes attributes =
                new ResultAttributes(
                        new String(take(in, in.readInt()), UTF_8),
                        new String(take(in, in.readInt()), UTF_8),
                        take(in, in.readInt()));
        final int streamed = in.readInt();
        final int body = in.readInt();
        return new PastRun(
                end,
                version,
                invocationId,
                durationNs,
                attributes,
                take(in, streamed),
                take(in, body));
    }

    private static byte[] take(final InputStream in, final int length) throws IOException {
        final byte[] bytes = in.readNBytes(Math.max(0, Math.min(length, PayloadLimits.WHOLE)));
        if (bytes.length != length) {
            throw new IOException(
                    "a stored result is truncated: " + bytes.length + " of " + length + " bytes");
        }
        return bytes;
    }
}
