package io.berth.events.wire;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.cbor.CBORGenerator;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import java.io.IOException;

/**
 * Encodes the event store's requests and responses. A record is a CBOR map of its components, so
 * their names are part of the protocol. No value may be null, and a component that is added to a
 * released record needs {@link Since}.
 */
public final class Cbor {
    private static final ObjectMapper MAPPER = builder().build();

    private Cbor() {}

    /** Returns the settings that the protocol and the stored format share. */
    public static CBORMapper.Builder builder() {
        return CBORMapper.builder()
                .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                // An unpaired surrogate in one request must not fail the entry that it shares
                // with others.
                .enable(CBORGenerator.Feature.LENIENT_UTF_ENCODING)
                .disable(MapperFeature.AUTO_DETECT_IS_GETTERS)
                .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
                .defaultSetterInfo(JsonSetter.Value.forContentNulls(Nulls.FAIL));
    }

    public static byte[] write(final Object value) {
        try {
            return MAPPER.writeValueAsBytes(value);
        } catch (final IOException failure) {
            throw new IllegalArgumentException(failure);
        }
    }

    /** Throws {@link IllegalArgumentException} if the bytes are malformed or a value is invalid. */
    public static <T> T read(final byte[] bytes, final Class<T> type) {
        return read(bytes, MAPPER.constructType(type));
    }

    public static <T> T read(final byte[] bytes, final Class<?> generic, final Class<?> item) {
        return read(bytes, MAPPER.getTypeFactory().constructParametricType(generic, item));
    }

    private static <T> T read(final byte[] bytes, final JavaType type) {
        try {
            final T value = MAPPER.readValue(bytes, type);
            if (value == null) {
                throw new IllegalArgumentException("the message is empty");
            }
            return value;
        } catch (final IOException failure) {
            throw failure.getCause() instanceof IllegalArgumentException invalid
                    ? invalid
                    : new IllegalArgumentException("the message is malformed", failure);
        }
    }
}
