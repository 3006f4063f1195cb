package io.berth.front.openai;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.berth.front.http.PassRecord;
import io.netty.buffer.ByteBuf;

/**
 * Reads the tokens that a response reports. They stand at its end, also in a stream, or at its
 * beginning, so it keeps only those two parts.
 */
public final class TokenCounter {
    private static final int HEAD = 512;
    private static final int TAIL = 2_048;
    private static final int MOST_DIGITS = 10;

    private final byte[] kept = new byte[HEAD + 2 * TAIL];
    private int length;

    /** Sees a part of the response's body, and leaves it as it is. */
    public void add(final ByteBuf part) {
        int from = part.readerIndex();
        if (length < HEAD) {
            from += copy(part, from, Math.min(HEAD - length, part.readableBytes()));
        }
        final int rest = part.writerIndex() - from;
        if (rest > TAIL) {
            length = HEAD;
        } else if (length + rest > kept.length) {
            System.arraycopy(kept, length - TAIL, kept, HEAD, TAIL);
            length = HEAD + TAIL;
        }
        final int taken = Math.min(rest, 2 * TAIL);
        copy(part, part.writerIndex() - taken, taken);
    }

    private int copy(final ByteBuf part, final int from, final int bytes) {
        part.getBytes(from, kept, length, bytes);
        length += bytes;
        return bytes;
    }

    /** Returns the tokens, or null if the response has reported none. */
    public PassRecord.Tokens count() {
        final String text = new String(kept, 0, length, ISO_8859_1);
        final long prompt = last(text, "prompt_tokens", "input_tokens");
        // Unless a stream is asked for its usage, llama.cpp reports only its timings.
        final long cached = Math.max(0, last(text, "cached_tokens", "cache_n"));
        if (prompt >= 0) {
            final long completion = last(text, "completion_tokens", "output_tokens");
            return new PassRecord.Tokens(prompt, cached, Math.max(0, completion));
        }
        final long computed = last(text, "prompt_n");
        final long predicted = Math.max(0, last(text, "predicted_n"));
        return computed < 0 ? null : new PassRecord.Tokens(computed + cached, cached, predicted);
    }

    private static long last(final String text, final String field, final String synonym) {
        return Math.max(last(text, field), last(text, synonym));
    }

    /**
     * Returns the field's last value, or -1. A model's text cannot imitate a name, as its quotes
     * are escaped.
     */
    private static long last(final String text, final String field) {
        final String name = '"' + field + "\":";
        long value = -1;
        for (int at = text.indexOf(name); at >= 0; at = text.indexOf(name, at + 1)) {
            final int from =
                    at + name.length() + (text.startsWith(" ", at + name.length()) ? 1 : 0);
            int end = from;
            while (end < text.length()
                    && end - from < MOST_DIGITS
                    && Character.isDigit(text.charAt(end))) {
                end++;
            }
            value = end == from ? value : Long.parseLong(text, from, end, 10);
        }
        return value;
    }
}
