package io.berth.front.openai;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.json.Json;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.Checksum;

/**
 * Finds the model and the messages of a request without decoding its text, which a JSON parser
 * needs longer for than passing the whole request takes. It validates nothing, as the server does
 * that.
 */
public final class RequestFields {
    /** The most places at which a conversation's beginning can end. */
    private static final int MAX_PREFIXES = 64;

    /** A plain prompt has no messages, so its prefixes have this length, twice that, and so on. */
    private static final int FIRST_PREFIX = 512;

    private static final int LONGEST_MODEL = 2_048;
    private static final byte[] BYTE_ORDER_MARK = "\uFEFF".getBytes(UTF_8);
    private static final long ONES = 0x0101_0101_0101_0101L;
    private static final VarHandle WORDS =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final Pattern FORM_FIELD =
            Pattern.compile(
                    "(?i)\\r\\ncontent-disposition: *form-data; *name=\"?model\"?\\r\\n(?:[^\\r\\n]+\\r\\n){0,4}\\r\\n([^\\r\\n]{1,512})\\r\\n");

    private final byte[] bytes;

    private int at;
    private String model;
    private int start;
    private final int[] ends = new int[MAX_PREFIXES];
    private int prefixes;
    private boolean isFollowUp;

    private RequestFields(final byte[] bytes) {
        this.bytes = bytes;
    }

    /** Scans a body. One that is not a JSON object has neither a model nor prefixes. */
    public static RequestFields of(final byte[] body) {
        final RequestFields fields = new RequestFields(body);
        fields.scan();
        return fields;
    }

    /** Returns the field {@code model} of a multipart body or of its beginning, or null. */
    static String modelOfForm(final byte[] body) {
        final Matcher field = FORM_FIELD.matcher(new String(body, ISO_8859_1));
        return field.find() ? new String(field.group(1).getBytes(ISO_8859_1), UTF_8) : null;
    }

    /** Returns the model, or null if the request names none. */
    public String model() {
        return model;
    }

    /** Returns whether a server may have a part of this conversation that is its own. */
    boolean isFollowUp() {
        return isFollowUp;
    }

    /**
     * Returns the number of prefixes. The first ends with the user's first message, and each
     * further one has another message.
     */
    int prefixes() {
        return prefixes;
    }

    /** Adds the bytes by which this prefix is longer than the previous one. */
    void addPrefix(final int prefix, final Checksum sum) {
        final int from = prefix == 0 ? start : ends[prefix - 1];
        sum.update(bytes, from, ends[prefix] - from);
    }

    private void scan() {
        // Some editors save a file with a byte order mark.
        at =
                Arrays.mismatch(bytes, BYTE_ORDER_MARK) == BYTE_ORDER_MARK.length
                        ? BYTE_ORDER_MARK.length
                        : 0;
        for (boolean hasMore = take('{'); hasMore && peek() == '"'; hasMore = take(',')) {
            final String name = readString();
            if (!take(':')) {
                return;
            }
            if ("model".equals(name)) {
                model = peek() == '"' ? readString() : null;
                skipValue();
            } else if (("messages".equals(name) || "input".equals(name)) && take('[')) {
                scanMessages();
            } else if ("prompt".equals(name)) {
                scanPrompt();
            } else {
                skipValue();
            }
        }
    }

    private void scanMessages() {
        start = at;
        prefixes = 0;
        do {
            final boolean needsRole = prefixes == 0 || !isFollowUp;
            final String role = needsRole && take('{') ? readRole() : null;
            skipValue();
            isFollowUp |= "assistant".equals(role);
            if (prefixes < MAX_PREFIXES && (prefixes > 0 || "user".equals(role))) {
                ends[prefixes++] = at;
            }
        } while (take(','));
        take(']');
    }

    private String readRole() {
        String role = null;
        for (boolean hasMore = true; hasMore && peek() == '"'; hasMore = take(',')) {
            if ("role".equals(readString()) && take(':') && peek() == '"') {
                role = readString();
            }
            skipValue();
        }
        take('}');
        return role;
    }

    private void scanPrompt() {
        start = at;
        skipValue();
        prefixes = 0;
        for (long length = FIRST_PREFIX; length < at - start; length *= 2) {
            ends[prefixes++] = start + (int) length;
        }
        isFollowUp = prefixes > 0;
    }

    /** Moves to the comma or the closing bracket that follows a value. */
    private void skipValue() {
        int depth = 0;
        while (at < bytes.length) {
            final byte next = bytes[at];
            if (next == '"') {
                skipString();
                continue;
            }
            if (depth == 0 && (next == ',' || next == '}' || next == ']')) {
                return;
            }
            depth += next == '{' || next == '[' ? 1 : next == '}' || next == ']' ? -1 : 0;
            at++;
        }
    }

    private void skipString() {
        int backslashes = 1;
        while (backslashes % 2 == 1) {
            at = findQuote(at + 1);
            if (at < 0) {
                at = bytes.length;
                return;
            }
            backslashes = 0;
            while (bytes[at - 1 - backslashes] == '\\') {
                backslashes++;
            }
        }
        at++;
    }

    /** Returns the index of the next quote, or -1. It tests eight bytes at a time. */
    private int findQuote(final int from) {
        int index = from;
        for (; index <= bytes.length - Long.BYTES; index += Long.BYTES) {
            final long word = (long) WORDS.get(bytes, index) ^ ONES * '"';
            final long found =
                    (word - ONES)
                            & ~word
                            & ONES << 7; // The lowest bit set is in the first zero byte.
            if (found != 0) {
                return index + Long.numberOfTrailingZeros(found) / Byte.SIZE;
            }
        }
        while (index < bytes.length && bytes[index] != '"') {
            index++;
        }
        return index < bytes.length ? index : -1;
    }

    /** Returns null if the string is too long for a name, or invalid. */
    private String readString() {
        final int from = at;
        skipString();
        if (at - from < 2 || at - from > LONGEST_MODEL) {
            return null;
        }
        final String raw = new String(bytes, from + 1, at - from - 2, UTF_8);
        try {
            return raw.indexOf('\\') < 0
                    ? raw
                    : Json.MAPPER.readValue('"' + raw + '"', String.class);
        } catch (final IOException invalid) {
            return null;
        }
    }

    /** Returns the next byte after any white space, or -1. */
    private int peek() {
        while (at < bytes.length && bytes[at] >= 0 && bytes[at] <= ' ') {
            at++;
        }
        return at < bytes.length ? bytes[at] : -1;
    }

    private boolean take(final char wanted) {
        final boolean isNext = peek() == wanted;
        at += isNext ? 1 : 0;
        return isNext;
    }
}
