package io.berth.wire;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;

/** Formats a key as one word: a prefix for its kind, then its bytes and checksum in Base64. */
public final class KeyText {
    static final String PUBLIC = "berth-public-";
    static final String PRIVATE = "berth-private-";

    private KeyText() {}

    public static String format(final String prefix, final byte[] key) {
        final ByteBuffer checked = ByteBuffer.allocate(key.length + Integer.BYTES);
        checked.put(key).putInt((int) new Crc32c().compute(key));
        return prefix + Base64.getUrlEncoder().withoutPadding().encodeToString(checked.array());
    }

    /** Strips the quotes and white space that pasting may add around a key. */
    public static String bare(final String text) {
        int from = 0;
        int to = text.length();
        while (from < to && isWrapping(text.charAt(from))) {
            from++;
        }
        while (from < to && isWrapping(text.charAt(to - 1))) {
            to--;
        }
        return text.substring(from, to);
    }

    private static boolean isWrapping(final char c) {
        return c <= ' ' || Character.isSpaceChar(c) || "\"'`“”‘’\uFEFF\u200B".indexOf(c) >= 0;
    }

    /** Decodes a key and verifies its checksum. {@code word} must start with the prefix. */
    public static byte[] parse(final String prefix, final String word, final int length) {
        try {
            final byte[] key =
                    Arrays.copyOf(
                            Base64.getUrlDecoder().decode(word.substring(prefix.length())), length);
            if (format(prefix, key).equals(word)) {
                return key;
            }
        } catch (final IllegalArgumentException ignored) {
            // Drop the decoder's message, which would reveal part of the key.
        }
        throw new IllegalArgumentException(
                "the key is truncated or mistyped: copy the whole key again");
    }
}
