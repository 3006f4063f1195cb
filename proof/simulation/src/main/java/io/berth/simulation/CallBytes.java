package io.berth.simulation;

import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Payloads and results in which every byte tells whose it is and where it belongs: the number of
 * the call, a second word, then a pattern of both.
 */
public final class CallBytes {
    static final int HEAD = 2 * Long.BYTES;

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

    static long wordOf(final DirectBuffer bytes) {
        return bytes.capacity() < HEAD ? 0 : bytes.getLong(Long.BYTES);
    }

    public static boolean areOf(final long number, final DirectBuffer bytes) {
        return of(number, wordOf(bytes), bytes.capacity()).compareTo(bytes) == 0;
    }
}
