package io.berth.wire;

import io.berth.schemas.protocol.BooleanType;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongToIntFunction;

/**
 * Copies values between a record and an SBE message by name, using reflection, for admin and other
 * rare messages. String fields must have the same order in both.
 */
public final class RecordFields {
    /** The setters of an encoder class or the getters of a decoder class, by field name. */
    private static final ClassValue<Map<String, Method>> FIELDS =
            new ClassValue<>() {
                @Override
                protected Map<String, Method> computeValue(final Class<?> codec) {
                    final int parameters = codec.getSimpleName().endsWith("Encoder") ? 1 : 0;
                    final Map<String, Method> fields = new HashMap<>();
                    for (final Method method : codec.getMethods()) {
                        if (method.getParameterCount() == parameters
                                && !Modifier.isStatic(method.getModifiers())
                                && !method.isBridge()) {
                            fields.put(method.getName(), method);
                        }
                    }
                    return fields;
                }
            };

    private RecordFields() {}

    /** Sets a message field for each component of the record, and returns the encoder. */
    public static <E> E write(final Record from, final E encoder) {
        Drafts.values(from).forEach((name, value) -> set(encoder, name, value));
        return encoder;
    }

    private static void set(final Object encoder, final String name, final Object value) {
        final Method field = field(encoder, name);
        final Class<?> type = field.getParameterTypes()[0];
        if (type == BooleanType.class) {
            invoke(field, encoder, (boolean) value ? BooleanType.TRUE : BooleanType.FALSE);
        } else if (type == short.class) {
            invoke(field, encoder, ((Number) value).shortValue());
        } else {
            invoke(field, encoder, value);
        }
    }

    /**
     * Builds a record from the message's fields. Nested records are filled from the same message.
     *
     * @param last the values of the trailing components, which the message does not have.
     */
    public static <R extends Record> R read(
            final Class<R> type, final Object decoder, final Object... last) {
        return fill(type, decoder, value -> (int) value, last);
    }

    /** Builds a record from the message's fields; {@code toInt} converts its int components. */
    public static <R extends Record> R read(
            final Class<R> type, final Object decoder, final LongToIntFunction toInt) {
        return fill(type, decoder, toInt);
    }

    private static <R extends Record> R fill(
            final Class<R> type,
            final Object decoder,
            final LongToIntFunction toInt,
            final Object... last) {
        final RecordComponent[] components = type.getRecordComponents();
        final Object[] values = new Object[components.length];
        final int read = values.length - last.length;
        for (int i = 0; i < read; i++) {
            values[i] = get(decoder, components[i], toInt);
        }
        System.arraycopy(last, 0, values, read, last.length);
        return Drafts.record(type, values);
    }

    private static Object get(
            final Object decoder, final RecordComponent component, final LongToIntFunction toInt) {
        final Class<?> type = component.getType();
        if (type.isRecord()) {
            return fill(type.asSubclass(Record.class), decoder, toInt);
        }
        final Object value = invoke(field(decoder, component.getName()), decoder);
        if (type == int.class) {
            return toInt.applyAsInt(((Number) value).longValue());
        }
        return type == boolean.class ? value == BooleanType.TRUE : value;
    }

    private static Method field(final Object codec, final String name) {
        final Method field = FIELDS.get(codec.getClass()).get(name);
        if (field == null) {
            throw new IllegalStateException("no " + name + " in " + codec.getClass());
        }
        return field;
    }

    private static Object invoke(final Method field, final Object codec, final Object... values) {
        try {
            return field.invoke(codec, values);
        } catch (final ReflectiveOperationException problem) {
            throw Drafts.unchecked(problem);
        }
    }
}
