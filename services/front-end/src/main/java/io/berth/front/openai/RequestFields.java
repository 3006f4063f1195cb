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
    /** How much of a long body's end is searched for its model before all of it is. */
    private static final int TAIL = 4_096;

    private static final String MODEL_FIELD = "\"model\":";

    /** A plain prompt has no messages, so its prefixes have this length, twice that, and so on. */
    private static final int FIRST_PREFIX = 512;

    private static final int LONGEST_MODEL = 2_048;
    private static final byte[] MARK = "\uFEFF".getBytes(UTF_8);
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
    private int firstPrefix;
    private int promptLength;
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
    public boolean isFollowUp() {
        return isFollowUp;
    }

    /**
     * Returns the length of the prefix that follows one of this length, or 0 if there is none. The
     * first follows 0 and ends with the user's first message, and each further one has another
     * message.
     */
    int nextPrefix(final int length) {
        if (promptLength > 0) {
            final int next = Math.max(FIRST_PREFIX, 2 * length);
            return next < promptLength ? next : 0;
        }
        at = start + length;
        if (length == 0 || !take(',')) {
            return length == 0 ? firstPrefix : 0;
        }
        skipValue();
        return at - start;
    }

    /** Adds the bytes by which a prefix is longer than another, as far as the body has them. */
    Checksum add(final Checksum sum, final int shorter, final int longer) {
        sum.update(bytes, start + shorter, Math.min(longer, bytes.length - start) - shorter);
        return sum;
    }

    private void scan() {
        // Some editors save a file with a byte order mark.
        at = Arrays.mismatch(bytes, MARK) == MARK.length ? MARK.length : 0;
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
        firstPrefix = 0;
        promptLength = 0;
        do {
            final String role = take('{') ? readRole() : null;
            skipValue();
            isFollowUp |= "assistant".equals(role);
            firstPrefix = firstPrefix == 0 && "user".equals(role) ? at - start : firstPrefix;
        } while ((firstPrefix == 0 || !isFollowUp) && take(','));
        if (bytes.length - at > TAIL) {
            scanTail();
        }
        skipItems();
        take(']');
    }

    /**
     * Clients write the model before the messages or soon after them, so the rest can be skipped.
     */
    private void scanTail() {
        final int from = at;
        final int tail = bytes.length - TAIL;
        final int found = new String(bytes, tail, TAIL, ISO_8859_1).lastIndexOf(MODEL_FIELD);
        if (found >= 0 && bytes[tail + found - 1] != '\\') {
            at = tail + found + MODEL_FIELD.length();
            final String last = peek() == '"' ? readString() : null;
            skipItems();
            // The field is the request's own if its object ends the body.
            model = take('}') && peek() < 0 ? last : model;
        }
        at = model == null ? from : bytes.length;
    }

    private void skipItems() {
        do {
            skipValue();
        } while (take(','));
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
        promptLength = at - start;
        isFollowUp = promptLength > FIRST_PREFIX;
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
            // The lowest bit set is in the first zero byte.
            final long found = (word - ONES) & ~word & ONES << 7;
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
