package io.berth.front.url;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Writes one JSON object. An event has dozens of short fields, for which Jackson's generator takes
 * more time than all the rest of routing.
 */
final class JsonText {
    private static final int USUAL_LENGTH = 1_536;

    private final StringBuilder text = new StringBuilder(USUAL_LENGTH).append('{');

    /** Whether the object or array that is open has no member yet. */
    private boolean isEmpty = true;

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
        quote(value);
    }

    private void quote(final String value) {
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
    void put(final String name, final String value) {
        if (value == null) {
            putJson(name, "null");
        } else {
            name(name);
            quote(value);
        }
    }

    void put(final String name, final long value) {
        name(name).append(value);
    }

    void put(final String name, final List<String> values) {
        name(name).append('[');
        isEmpty = true;
        values.forEach(this::item);
        text.append(']');
        isEmpty = false;
    }

    /** Writes an object of strings, after applying {@code convert} to each value. */
    <T> void put(
            final String name, final Map<String, T> values, final Function<T, String> convert) {
        open(name);
        for (final Map.Entry<String, T> entry : values.entrySet()) {
            put(entry.getKey(), convert.apply(entry.getValue()));
        }
        close();
    }

    /** Writes a value that is JSON already. */
    void putJson(final String name, final String json) {
        name(name).append(json);
    }

    /** Begins a nested object. */
    void open(final String name) {
        name(name).append('{');
        isEmpty = true;
    }

    void close() {
        text.append('}');
        isEmpty = false;
    }

    /** Ends the outermost object. */
    byte[] finish() {
        return text.append('}').toString().getBytes(UTF_8);
    }

    /** Ends it with a string that is escaped already. That may be large, so it is copied once. */
    byte[] finishWith(final String name, final byte[] escaped) {
        final byte[] head = name(name).append('"').toString().getBytes(UTF_8);
        return ByteBuffer.allocate(head.length + escaped.length + 2)
                .put(head)
                .put(escaped)
                .put((byte) '"')
                .put((byte) '}')
                .array();
    }
}
