package io.berth.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Map;
import java.util.function.Function;

/**
 * Writes one JSON object. For short fields, such as those of an HTTP event, this is much faster
 * than Jackson's generator, and it loads no object mapper.
 */
public final class JsonText {
    private static final int SMALL_LENGTH = 64;

    private final StringBuilder text;

    /** Whether the object or array that is open has no member yet. */
    private boolean isEmpty = true;

    public JsonText() {
        this(SMALL_LENGTH);
    }

    /** Reserves space for this many characters. */
    public JsonText(final int usualLength) {
        text = new StringBuilder(usualLength).append('{');
    }

    /** Returns the text as a JSON string. */
    public static String quoted(final String value) {
        final StringBuilder json = new StringBuilder(value.length() + 2);
        quote(value, json);
        return json.toString();
    }

    /** Begins a member of an object. Names are escaped too, since callers choose some of them. */
    private StringBuilder name(final String name) {
        item(name);
        return text.append(':');
    }

    private void item(final String value) {
        if (!isEmpty) {
            text.append(',');
        }
        isEmpty = false;
        quote(value, text);
    }

    private static void quote(final String value, final StringBuilder text) {
        text.append('"');
        if (needsEscapes(value)) {
            JsonStringEncoder.getInstance().quoteAsString(value, text);
        } else {
            text.append(value);
        }
        text.append('"');
    }

    private static boolean needsEscapes(final String value) {
        for (int i = 0; i < value.length(); i++) {
            final char c = value.charAt(i);
            if (c < ' ' || c == '"' || c == '\\') {
                return true;
            }
        }
        return false;
    }

    /** Writes a string, or null. */
    public JsonText put(final String name, final String value) {
        if (value == null) {
            return putJson(name, "null");
        }
        quote(value, name(name));
        return this;
    }

    public JsonText put(final String name, final long value) {
        name(name).append(value);
        return this;
    }

    /** Writes a duration as milliseconds with up to three decimals. */
    public JsonText putMillis(final String name, final long ns) {
        name(name).append(ns / 1_000 / 1e3);
        return this;
    }

    public JsonText put(final String name, final JsonText object) {
        name(name).append(object.text).append('}');
        return this;
    }

    public JsonText put(final String name, final Collection<String> values) {
        name(name).append('[');
        isEmpty = true;
        values.forEach(this::item);
        text.append(']');
        isEmpty = false;
        return this;
    }

    /** Writes an object of strings, after applying {@code convert} to each value. */
    public <T> void put(
            final String name, final Map<String, T> values, final Function<T, String> convert) {
        open(name);
        for (final Map.Entry<String, T> entry : values.entrySet()) {
            put(entry.getKey(), convert.apply(entry.getValue()));
        }
        close();
    }

    /** Writes a value that is JSON already. */
    public JsonText putJson(final String name, final String json) {
        name(name).append(json);
        return this;
    }

    /** Begins a nested object. */
    public void open(final String name) {
        name(name).append('{');
        isEmpty = true;
    }

    public void close() {
        text.append('}');
        isEmpty = false;
    }

    /** Returns the object so far. No nested object may be open. */
    @Override
    public String toString() {
        return text + "}";
    }

    /** Ends the outermost object. */
    public byte[] finish() {
        return text.append('}').toString().getBytes(UTF_8);
    }

    /** Ends it with a string that is escaped already. That may be large, so it is copied once. */
    public byte[] finishWith(final String name, final byte[] escaped) {
        final byte[] head = name(name).append('"').toString().getBytes(UTF_8);
        return ByteBuffer.allocate(head.length + escaped.length + 2)
                .put(head)
                .put(escaped)
                .put((byte) '"')
                .put((byte) '}')
                .array();
    }
}
