package io.berth.front.http;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.UncheckedIOException;

/** The JSON of requests and answers. Safe from any thread. */
public final class Json {
    public static final ObjectMapper MAPPER = new ObjectMapper();

    private Json() {}

    /**
     * For one text of a caller or a function. A factory that stays keeps thousands of the names
     * that it has read, however long.
     */
    public static JsonFactory factory(final StreamReadConstraints limits) {
        return JsonFactory.builder()
                .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
                .streamReadConstraints(limits)
                .build();
    }

    /** Reads one text of a caller or a function. */
    public static JsonNode tree(final byte[] json, final StreamReadConstraints limits)
            throws IOException {
        return MAPPER.reader().with(factory(limits)).readTree(json);
    }

    public static ObjectNode object() {
        return MAPPER.createObjectNode();
    }

    /** A tree, map, list or record in UTF-8. */
    public static byte[] bytes(final Object value) {
        try {
            return MAPPER.writeValueAsBytes(value);
        } catch (final JsonProcessingException ex) {
            throw new UncheckedIOException(ex);
        }
    }
}
