package io.berth.wire;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;

/** Keys as one word: a prefix that says which kind it is, then bytes and checksum in Base64. */
final class KeyText {
    static final String PUBLIC = "berth-public-";
    static final String PRIVATE = "berth-private-";

    private KeyText() {}

    static String format(final String prefix, final byte[] key) {
        final ByteBuffer checked = ByteBuffer.allocate(key.length + Integer.BYTES);
        checked.put(key).putInt((int) new Crc32c().compute(key));
        return prefix + Base64.getUrlEncoder().withoutPadding().encodeToString(checked.array());
    }

    /** Without the quotes and blanks that come with pasting. */
    static String bare(final String text) {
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

    /**
     * @param word begins with the prefix.
     */
    static byte[] parse(final String prefix, final String word, final int length) {
        try {
            final byte[] key =
                    Arrays.copyOf(
                            Base64.getUrlDecoder().decode(word.substring(prefix.length())), length);
            if (format(prefix, key).equals(word)) {
                return key;
            }
        } catch (final IllegalArgumentException ignored) {
            // The decoder's message would quote from the key.
        }
        throw new IllegalArgumentException(
                "the key is truncated or mistyped: copy the whole key again");
    }
}
