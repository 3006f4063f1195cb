package io.berth.front.openai;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.json.Json;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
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
    private static final Pattern FORM_FIELD =
            Pattern.compile(
                    "(?i)\\r\\ncontent-disposition: *form-data; *name=\"?model\"?\\r\\n(?:[^\\r\\n]+\\r\\n){0,4}\\r\\n([^\\r\\n]{1,512})\\r\\n");

    private final byte[] bytes;

    /** The same bytes, because Netty searches eight at a time. */
    private final ByteBuf text;

    private int at;
    private String model;
    private int start;
    private final int[] ends = new int[MAX_PREFIXES];
    private int prefixes;
    private boolean isFollowUp;

    private RequestFields(final byte[] bytes) {
        this.bytes = bytes;
        text = Unpooled.wrappedBuffer(bytes);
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
        at = bytes.length > 2 && text.getUnsignedMedium(0) == 0xEFBBBF ? 3 : 0;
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
            final String role = take('{') ? readRole() : null;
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
            at = text.indexOf(at + 1, bytes.length, (byte) '"');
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
