package io.berth.client;

import io.berth.wire.PayloadLimits;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.agrona.DirectBuffer;

/**
 * What a caller attaches to a call of {@link InvokeClient}: its payload. The same object comes back
 * with the end of the call; until then the bytes must stay as they are, because they may be sent
 * more than once.
 */
public interface PayloadSource {
    DirectBuffer payloadBuffer();

    int payloadOffset();

    /**
     * @return bytes, 0 to {@link PayloadLimits#WHOLE}; the same as in the request.
     */
    int payloadLength();

    /**
     * How many bytes from its start are there already; it only grows. A payload above 64 KiB leaves
     * as it comes, a shorter one must be whole. Asked in each turn of the client.
     */
    default int payloadAvailable() {
        return payloadLength();
    }

    /** These bytes, not copied. */
    static PayloadSource of(final byte[] bytes) {
        return new ArrayPayload(bytes, bytes.length);
    }

    /**
     * Reads the stream to its end, or to one byte above the limit, for which the call is refused.
     */
    static PayloadSource of(final InputStream in) throws IOException {
        return of(in.readNBytes(PayloadLimits.WHOLE + 1));
    }

    /** Reads the file as a stream. */
    static PayloadSource of(final Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return of(in);
        }
    }
}
