package io.berth.events.state;

import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.deser.std.StdDelegatingDeserializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import com.fasterxml.jackson.databind.ser.BeanSerializerModifier;
import com.fasterxml.jackson.databind.ser.std.StdDelegatingSerializer;
import com.fasterxml.jackson.databind.type.TypeFactory;
import com.fasterxml.jackson.databind.util.Converter;
import io.berth.events.wire.Cbor;
import io.berth.events.wire.Since;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Encodes log entries and rows as CBOR. At a given feature level, every version of Berth must write
 * the same bytes, because members compare digests of their rows. Thread-safe.
 */
public final class StoredFormat {
    /** The level of a store before its first entry. */
    public static final int FIRST_LEVEL = 3;

    /** The lowest level at which a leader of this version writes. Every member supports it. */
    public static final int OLDEST_SERVED_LEVEL = 5;

    /** The highest level that this version supports, which is also that of its nodes. */
    public static final int NEWEST_LEVEL = 6;

    private static final Map<Integer, ObjectMapper> MAPPERS = new ConcurrentHashMap<>();

    private StoredFormat() {}

    /** Encodes a value without the components that were added after this level. */
    static byte[] write(final Object value, final int level) {
        try {
            return mapper(level).writeValueAsBytes(value);
        } catch (final IOException failure) {
            throw new IllegalStateException(failure);
        }
    }

    /** Decodes a value of any supported level, or throws {@link IllegalArgumentException}. */
    public static <T> T read(final byte[] bytes, final Class<T> type) {
        try {
            return mapper(NEWEST_LEVEL).readValue(bytes, type);
        } catch (final IOException failure) {
            throw new IllegalArgumentException(
                    "a stored " + type.getSimpleName() + " is malformed", failure);
        }
    }

    /** Throws if data of this level needs a newer version. */
    static int requireSupported(final int level) {
        if (level < FIRST_LEVEL || level > NEWEST_LEVEL) {
            throw new IllegalStateException(
                    "the event store has feature level "
                            + level
                            + ", which needs a newer version of Berth");
        }
        return level;
    }

    private static ObjectMapper mapper(final int level) {
        return MAPPERS.computeIfAbsent(level, StoredFormat::newMapper);
    }

    private static ObjectMapper newMapper(final int level) {
        final SimpleModule module = new SimpleModule().setSerializerModifier(new Components(level));
        StoredRecords.FORMS.forEach(form -> add(form, module));
        return Cbor.builder().addModule(module).build();
    }

    private static <P, S> void add(final StoredRecords.Form<P, S> form, final SimpleModule module) {
        module.addSerializer(
                form.publicType(),
                new StdDelegatingSerializer(
                        new Conversion<>(form.publicType(), form.storedType(), form.store())));
        module.addDeserializer(
                form.publicType(),
                new StdDelegatingDeserializer<>(
                        new Conversion<>(form.storedType(), form.publicType(), form.open())));
    }

    private record Conversion<A, B>(Class<A> from, Class<B> to, Function<A, B> function)
            implements Converter<A, B> {
        @Override
        public B convert(final A value) {
            return function.apply(value);
        }

        @Override
        public JavaType getInputType(final TypeFactory types) {
            return types.constructType(from);
        }

        @Override
        public JavaType getOutputType(final TypeFactory types) {
            return types.constructType(to);
        }
    }

    /** Selects the components that a level stores, and refuses a record from another package. */
    private static final class Components extends BeanSerializerModifier {
        private final int level;

        Components(final int level) {
            this.level = level;
        }

        @Override
        public List<BeanPropertyWriter> changeProperties(
                final SerializationConfig config,
                final BeanDescription type,
                final List<BeanPropertyWriter> components) {
            if (type.getBeanClass().getPackage() != StoredFormat.class.getPackage()) {
                throw new IllegalStateException(
                        type.getBeanClass().getName() + " has no form in StoredRecords");
            }
            components.removeIf(
                    component -> {
                        final Since since = component.getAnnotation(Since.class);
                        return since != null && since.value() > level;
                    });
            return components;
        }
    }
}
