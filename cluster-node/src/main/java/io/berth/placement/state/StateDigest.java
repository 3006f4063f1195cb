package io.berth.placement.state;

import java.nio.ByteOrder;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.agrona.UnsafeApi;

/**
 * The 64-bit hash of state and log (rules 35, 37). For each 64-bit value {@code v}, with {@code h}
 * starting at 0x6265727468000001: {@code h = rotateLeft(h ^ (v * 0x9E3779B97F4A7C15), 29) *
 * 0xBF58476D1CE4E5B9 + 0x94D049BB133111EB} (all modulo 2^64). An int is sign-extended; a text is
 * its length in UTF-16 units, then each unit; no text is -1.
 */
public final class StateDigest {
    public static final long START = 0x6265727468000001L;

    private static final boolean IS_LITTLE_ENDIAN =
            ByteOrder.nativeOrder() == ByteOrder.LITTLE_ENDIAN;

    private long hash = START;

    public void reset(final long value) {
        hash = value;
    }

    public StateDigest add(final long value) {
        hash = next(hash, value);
        return this;
    }

    private static long next(final long hash, final long value) {
        return Long.rotateLeft(hash ^ (value * 0x9E3779B97F4A7C15L), 29) * 0xBF58476D1CE4E5B9L
                + 0x94D049BB133111EBL;
    }

    /** Adds one value per mask, each ANDed with its mask. */
    StateDigest add(final long[] values, final int from, final long[] masks) {
        long h = hash;
        for (int i = 0; i < masks.length; i++) {
            h = next(h, values[from + i] & masks[i]);
        }
        hash = h;
        return this;
    }

    /** Adds the whole little-endian words of a range of bytes, whose bounds it checks once. */
    void addWords(final DirectBuffer buffer, final int offset, final int length) {
        Objects.checkFromIndexSize(offset, length, buffer.capacity());
        final byte[] bytes = buffer.byteArray();
        final long address = buffer.addressOffset() + offset;
        long h = hash;
        for (int at = 0; at <= length - Long.BYTES; at += Long.BYTES) {
            h = next(h, littleEndian(UnsafeApi.getLong(bytes, address + at)));
        }
        hash = h;
    }

    /** Converts between this machine's byte order and that of snapshots. */
    static long littleEndian(final long value) {
        return IS_LITTLE_ENDIAN ? value : Long.reverseBytes(value);
    }

    public StateDigest add(final boolean value) {
        return add(value ? 1L : 0L);
    }

    public StateDigest add(final String text) {
        if (text == null) {
            return add(-1L);
        }
        add(text.length());
        for (int i = 0; i < text.length(); i++) {
            add(text.charAt(i));
        }
        return this;
    }

    public long value() {
        return hash;
    }
}
