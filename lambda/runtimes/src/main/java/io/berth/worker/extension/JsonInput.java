package io.berth.worker.extension;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Reads JSON from a sandbox into maps, lists, strings and numbers. */
final class JsonInput {
    /** Field names are not cached: Jackson would retain thousands of them, of any length. */
    private static final JsonFactory JSON =
            JsonFactory.builder().disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES).build();

    private JsonInput() {}

    /** Returns the object, or null if the text is anything else. Keys match in any case. */
    static Map<?, ?> object(final String text) {
        try (JsonParser json = JSON.createParser(text)) {
            final Object value = json.nextToken() == JsonToken.START_OBJECT ? value(json) : null;
            return json.nextToken() == null ? (Map<?, ?>) value : null;
        } catch (final IOException malformed) {
            return null;
        }
    }

    private static Object value(final JsonParser json) throws IOException {
        if (json.currentToken() == JsonToken.START_OBJECT) {
            final Map<String, Object> fields = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
            while (json.nextToken() != JsonToken.END_OBJECT) {
                final String name = json.currentName();
                json.nextToken();
                fields.put(name, value(json));
            }
            return fields;
        }
        if (json.currentToken() == JsonToken.START_ARRAY) {
            final List<Object> items = new ArrayList<>();
            while (json.nextToken() != JsonToken.END_ARRAY) {
                items.add(value(json));
            }
            return items;
        }
        if (json.currentToken().isNumeric()) {
            return json.getDoubleValue();
        }
        return json.currentToken() == JsonToken.VALUE_NULL ? null : json.getText();
    }
}
