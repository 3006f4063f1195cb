package io.berth.control;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;

/**
 * Converts control service messages to and from JSON, rejecting nulls on input. It is a separate
 * class so that a process loads Jackson only on first use.
 */
public final class ControlJson {
    /** The maximum response size. It fits a page of logs with six bytes per escaped character. */
    public static final int MAX_BYTES = 12 << 20;

    private static final ObjectMapper JSON =
            new ObjectMapper()
                    .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                    .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
                    .setDefaultSetterInfo(JsonSetter.Value.forContentNulls(Nulls.FAIL));

    private ControlJson() {}

    public static byte[] write(final Object value) throws IOException {
        return JSON.writeValueAsBytes(value);
    }

    public static <T> T read(final byte[] json, final Class<T> type) throws IOException {
        try {
            final T value = JSON.readValue(json, type);
            if (value == null) {
                throw new IOException("the message is empty");
            }
            return value;
        } catch (final JsonProcessingException ex) {
            throw new IOException("the message can't be parsed: " + ex.getOriginalMessage(), ex);
        }
    }
}
