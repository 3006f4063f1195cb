package io.berth.front.http;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.atomic.AtomicLong;

/** The JSON of requests and answers. Safe from any thread. */
public final class Json {
    public static final ObjectMapper MAPPER = new ObjectMapper();

    /** A factory is shared until it has read this much, which bounds the names that it keeps. */
    private static final int SHARED_BYTES = 32 << 10;

    private static final AtomicLong SHARED_READ = new AtomicLong();
    private static volatile JsonFactory shared = factory(StreamReadConstraints.defaults());

    private Json() {}

    /**
     * Returns a parser with the default limits for a text of a caller. Making a factory costs more
     * than reading a short text, so such texts share one.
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
