package io.berth.simulation.model;

import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Builds verifiable payloads and results: the call number, a second word, and then a pattern
 * derived from both and from the offset, so that mixed-up or misplaced bytes are detected.
 */
public final class CallBytes {
    public static final int HEAD = 2 * Long.BYTES;

    private CallBytes() {}

    static UnsafeBuffer of(final long number, final long word, final int length) {
        final UnsafeBuffer bytes = new UnsafeBuffer(new byte[length]);
        bytes.putLong(0, number);
        if (length >= HEAD) {
            bytes.putLong(Long.BYTES, word);
        }
        for (int at = HEAD; at + Long.BYTES <= length; at += Long.BYTES) {
            bytes.putLong(at, (number << 40) + (word << 24) + at);
        }
        return bytes;
    }

    public static long wordOf(final DirectBuffer bytes) {
        return bytes.capacity() < HEAD ? 0 : bytes.getLong(Long.BYTES);
    }

    public static boolean areOf(final long number, final DirectBuffer bytes) {
        return of(number, wordOf(bytes), bytes.capacity()).compareTo(bytes) == 0;
    }
}
