package io.berth.worker.logs;

import java.nio.charset.StandardCharsets;
import org.agrona.ExpandableArrayBuffer;

/**
 * Keeps control characters out of the log files, where they could forge lines in a collector or
 * control a terminal. Each one except the tab is written as its symbol from Unicode's block Control
 * Pictures. A symbol that the function printed itself is preceded by U+2422, so that the text can
 * be restored exactly.
 */
final class ControlPictures {
    private static final char FIRST = 0x2400;
    private static final char DELETE = 0x2421;
    private static final char LITERAL = 0x2422;
    private static final int ASCII_DELETE = 0x7F;

    /** In UTF-8, the symbols differ only in the last of their three bytes. */
    private static final byte[] ENCODED = String.valueOf(FIRST).getBytes(StandardCharsets.UTF_8);

    private ControlPictures() {}

    /** Writes UTF-8 text to the buffer, and returns the offset after it. */
    static int encode(
            final byte[] text, final int length, final ExpandableArrayBuffer to, final int offset) {
        int at = offset;
        int copied = 0;
        for (int i = 0; i < length; i++) {
            final boolean isControl =
                    text[i] >= 0 && text[i] < ' ' && text[i] != '\t' || text[i] == ASCII_DELETE;
            if (isControl || isSymbol(text, i, length)) {
                to.putBytes(at, text, copied, i - copied);
                at += i - copied;
                final int symbol =
                        !isControl ? LITERAL : text[i] == ASCII_DELETE ? DELETE : FIRST + text[i];
                to.putBytes(at, ENCODED);
                at += ENCODED.length;
                to.putByte(at - 1, (byte) (ENCODED[2] + symbol - FIRST));
                copied = isControl ? i + 1 : i;
            }
        }
        to.putBytes(at, text, copied, length - copied);
        return at + length - copied;
    }

    private static boolean isSymbol(final byte[] text, final int at, final int length) {
        return text[at] == ENCODED[0]
                && at + 2 < length
                && text[at + 1] == ENCODED[1]
                && text[at + 2] - ENCODED[2] <= LITERAL - FIRST;
    }

    /** Returns the text as the function printed it. */
    static String decode(final String written) {
        final StringBuilder text = new StringBuilder(written.length());
        int at = 0;
        while (at < written.length()) {
            final char next = written.charAt(at++);
            if (next == LITERAL && at < written.length()) {
                text.append(written.charAt(at++));
            } else if (next == DELETE) {
                text.append((char) ASCII_DELETE);
            } else {
                text.append(next >= FIRST && next < FIRST + ' ' ? (char) (next - FIRST) : next);
            }
        }
        return text.toString();
    }
}
