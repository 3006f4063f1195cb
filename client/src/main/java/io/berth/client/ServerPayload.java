package io.berth.client;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.berth.wire.PassThrough;
import java.nio.ByteBuffer;

/** Makes the payload of a call that goes to a path of an attached HTTP server. */
public final class ServerPayload {
    private ServerPayload() {}

    /**
     * Returns a payload that the server gets with POST at this path, below that of its own URL.
     *
     * @param path such as {@code /v1/chat/completions}, percent-encoded and with any query.
     */
    public static byte[] of(final String path, final byte[] body) {
        if (!path.matches("/[!-~]*")) {
            throw new IllegalArgumentException(
                    "a path begins with '/', and has only ASCII characters without spaces");
        }
        return ByteBuffer.allocate(path.length() + 2 + body.length)
                .put(PassThrough.MARK)
                .put(path.getBytes(US_ASCII))
                .put((byte) '\n')
                .put(body)
                .array();
    }
}
