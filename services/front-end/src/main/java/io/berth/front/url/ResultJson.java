package io.berth.front.url;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.json.Json;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/** Reads the JSON of a function's HTTP result in bounded memory. */
final class ResultJson {
    private static final String STATUS = "statusCode";
    private static final Set<String> FIELDS =
            Set.of(STATUS, "headers", "multiValueHeaders", "cookies", "body", "isBase64Encoded");
    private static final int SHORT = 16 << 10;

    /** Limits a tree's memory. */
    private static final StreamReadConstraints LIMITS =
            StreamReadConstraints.builder().maxTokenCount(100_000).build();

    private static final ObjectReader READER =
            Json.MAPPER
                    .reader(
                            DeserializationFeature.FAIL_ON_TRAILING_TOKENS,
                            DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
                    .without(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES);

    private ResultJson() {}

    /**
     * Returns the result, or a missing node if it can only be passed on as it is. Of a response
     * that is too large for a tree, the body becomes text.
     *
     * @param isResponse whether an object is a response even without a status.
     * @throws IllegalArgumentException if a response cannot be read.
     */
    static JsonNode read(final byte[] result, final boolean isResponse) {
        final JsonNode whole = tree(result);
        if (!whole.isMissingNode()) {
            return whole;
        }
        final Map<String, byte[]> fields = fieldsOf(result);
        if (!isResponse && !fields.containsKey(STATUS)) {
            return whole;
        }
        final ObjectNode response = Json.object();
        fields.forEach(
                (name, text) -> {
                    final JsonNode value = tree(text);
                    if (!value.isMissingNode()) {
                        response.set(name, value);
                    } else if (name.equals("body")) {
                        response.put(name, new String(text, UTF_8));
                    } else {
                        throw new IllegalArgumentException(
                                name + " is too large or is not valid JSON");
                    }
                });
        return response;
    }

    /** Returns a missing node if the text is not JSON or exceeds the limits. */
    static JsonNode tree(final byte[] text) {
        // A short text cannot reach the limits, and a factory costs more than parsing it.
        try (JsonParser parser =
                text.length > SHORT ? Json.factory(LIMITS).createParser(text) : Json.parser(text)) {
            final JsonNode json = READER.readTree(parser);
            return json == null ? MissingNode.getInstance() : json;
        } catch (final IOException ex) {
            return MissingNode.getInstance();
        }
    }

    /** Returns the text of each field of a response, or nothing unless the result is an object. */
    private static Map<String, byte[]> fieldsOf(final byte[] result) {
        final Map<String, byte[]> fields = new HashMap<>();
        try (JsonParser parser = Json.parser(result)) {
            // Python writes NaN and Infinity.
            parser.enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS.mappedFeature());
            // Only UTF-8 has byte offsets.
            if (parser.nextToken() != JsonToken.START_OBJECT
                    || parser.currentLocation().getByteOffset() < 0) {
                return Map.of();
            }
            for (String name = parser.nextFieldName();
                    name != null;
                    name = parser.nextFieldName()) {
                parser.nextToken();
                final int start = (int) parser.currentTokenLocation().getByteOffset();
                parser.skipChildren();
                if (FIELDS.contains(name)) {
                    parser.finishToken();
                    fields.put(
                            name,
                            Arrays.copyOfRange(
                                    result, start, (int) parser.currentLocation().getByteOffset()));
                }
            }
            return parser.nextToken() == null ? fields : Map.of();
        } catch (final IOException ex) {
            // As the body of a 200, a response would hide its status and reveal its cookies.
            if (ex instanceof StreamConstraintsException
                    && new String(result, UTF_8).contains('"' + STATUS + '"')) {
                throw new IllegalArgumentException(
                        "its JSON is nested too deeply or has too long a number or name: return the body as a string",
                        ex);
            }
            return Map.of();
        }
    }
}
