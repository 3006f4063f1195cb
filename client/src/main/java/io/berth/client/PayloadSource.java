package io.berth.client;

import io.berth.wire.PayloadLimits;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.agrona.DirectBuffer;

/**
 * The payload of a call made with {@link InvokeClient}. The same object is returned with the
 * outcome. Its bytes must not change until then, because they may be sent more than once.
 */
public interface PayloadSource {
    DirectBuffer payloadBuffer();

    int payloadOffset();

    /** Returns the length in bytes, 0 to {@link PayloadLimits#WHOLE}. */
    int payloadLength();

    /**
     * Returns how many leading bytes are available so far; it must never shrink. A payload above 64
     * KiB is sent as it grows, and a shorter one must be complete. Polled in every duty cycle.
     */
    default int payloadAvailable() {
        return payloadLength();
    }

    /**
     * Returns whether nobody awaits the result any more. Such a call is not started once it has
     * waited a second for CPU. Called on the client's thread.
     */
    default boolean isAbandoned() {
        return false;
    }

    /** Wraps the array without copying it. */
    static PayloadSource of(final byte[] bytes) {
        return new ArrayPayload(bytes, bytes.length);
    }

    /** Reads the stream to its end, or to one byte over the limit so that the call is rejected. */
    static PayloadSource of(final InputStream in) throws IOException {
        return of(in.readNBytes(PayloadLimits.WHOLE + 1));
    }

    /** Reads the file, with the same limit as for a stream. */
    static PayloadSource of(final Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return of(in);
        }
    }
}
