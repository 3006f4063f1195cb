package io.berth.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.atomic.AtomicLong;

/** JSON helpers for requests and responses. Thread-safe. */
public final class Json {
    public static final ObjectMapper MAPPER = new ObjectMapper();

    /** The shared factory is replaced after this many bytes, to bound its field name cache. */
    private static final int SHARED_BYTES = 32 << 10;

    private static final AtomicLong SHARED_READ = new AtomicLong();
    private static volatile JsonFactory shared = factory(StreamReadConstraints.defaults());

    private Json() {}

    /**
     * Returns a parser with default limits for untrusted JSON. Short texts share a factory, because
     * creating a factory costs more than parsing them.
     */
    public static JsonParser parser(final byte[] json) throws IOException {
        final JsonFactory factory = shared;
        if (SHARED_READ.addAndGet(json.length) > SHARED_BYTES) {
            SHARED_READ.set(0);
            shared = factory(StreamReadConstraints.defaults());
        }
        return factory.createParser(json);
    }

    /**
     * Returns a single-use factory for JSON from a caller or function. A long-lived factory would
     * cache thousands of field names of any length.
     */
    public static JsonFactory factory(final StreamReadConstraints limits) {
        return JsonFactory.builder()
                .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
                .streamReadConstraints(limits)
                .build();
    }

    /** Parses untrusted JSON from a caller or function. */
    public static JsonNode tree(final byte[] json, final StreamReadConstraints limits)
            throws IOException {
        return MAPPER.reader().with(factory(limits)).readTree(json);
    }

    public static ObjectNode object() {
        return MAPPER.createObjectNode();
    }

    /** Serialises a tree, map, list or record as UTF-8 JSON. */
    public static byte[] bytes(final Object value) {
        try {
            return MAPPER.writeValueAsBytes(value);
        } catch (final JsonProcessingException ex) {
            throw new UncheckedIOException(ex);
        }
    }

    /** Validates one JSON value and returns its first token, or null if the input is blank. */
    public static JsonToken skim(final byte[] json) throws IOException {
        try (JsonParser parser = Json.parser(json)) {
            final JsonToken first = parser.nextToken();
            if (parser.skipChildren().nextToken() != null) {
                throw new JsonParseException(parser, "More than one value");
            }
            return first;
        }
    }

    /** Parses a JSON object. Anything else counts as empty, since tenants can store any bytes. */
    public static ObjectNode objectOf(final byte[] json) {
        try {
            return tree(json, StreamReadConstraints.defaults()) instanceof final ObjectNode object
                    ? object
                    : object();
        } catch (final IOException ex) {
            return object();
        }
    }
}
