package io.berth.worker.logs;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import java.util.Collection;
import java.util.stream.Collectors;

/** Builds the text of a small JSON object, without the cost of loading an object mapper. */
public final class JsonObject {
    private final StringBuilder fields = new StringBuilder();

    /** Adds a string, or nothing if the value is null. */
    public JsonObject put(final String name, final String value) {
        return value == null ? this : putJson(name, quoted(value));
    }

    public JsonObject put(final String name, final long value) {
        return putJson(name, Long.toString(value));
    }

    public JsonObject put(final String name, final JsonObject value) {
        return putJson(name, value.toString());
    }

    public JsonObject put(final String name, final Collection<String> values) {
        return putJson(
                name,
                values.stream().map(JsonObject::quoted).collect(Collectors.joining(",", "[", "]")));
    }

    /** Adds a duration as milliseconds with up to three decimals. */
    public JsonObject putMillis(final String name, final long ns) {
        return putJson(name, Double.toString(ns / 1_000 / 1e3));
    }

    /** Adds a value that is valid JSON already. */
    public JsonObject putJson(final String name, final String json) {
        fields.append(fields.isEmpty() ? "\"" : ",\"").append(name).append("\":").append(json);
        return this;
    }

    /** Returns the text as a JSON string. */
    public static String quoted(final String text) {
        final StringBuilder json = new StringBuilder(text.length() + 2).append('"');
        JsonStringEncoder.getInstance().quoteAsString(text, json);
        return json.append('"').toString();
    }

    @Override
    public String toString() {
        return "{" + fields + "}";
    }
}
