package io.berth.wire;

import java.lang.reflect.RecordComponent;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Builds records with many components from drafts, by reflection. A draft is a mutable object with
 * a public field of the same name and type for each record component.
 */
public final class Drafts {
    private Drafts() {}

    /** Returns a record with the values of the draft. */
    public static <R extends Record> R record(final Class<R> type, final Object draft) {
        final RecordComponent[] components = type.getRecordComponents();
        final Object[] values = new Object[components.length];
        try {
            for (int i = 0; i < components.length; i++) {
                values[i] = draft.getClass().getField(components[i].getName()).get(draft);
            }
        } catch (final ReflectiveOperationException problem) {
            throw new IllegalStateException("no draft of " + type, problem);
        }
        return record(type, values);
    }

    /** Returns a record with these values, given in component order. */
    static <R extends Record> R record(final Class<R> type, final Object[] values) {
        final Class<?>[] types =
                Stream.of(type.getRecordComponents())
                        .map(RecordComponent::getType)
                        .toArray(Class<?>[]::new);
        try {
            return type.getConstructor(types).newInstance(values);
        } catch (final ReflectiveOperationException problem) {
            throw unchecked(problem);
        }
    }

    /** Returns the RuntimeException that the invoked method threw, or else wraps the problem. */
    static RuntimeException unchecked(final ReflectiveOperationException problem) {
        return problem.getCause() instanceof RuntimeException refusal
                ? refusal
                : new IllegalStateException(problem);
    }

    /** Applies {@code values} to the draft and returns a record built from it. */
    public static <R extends Record, D> R filled(
            final Class<R> type, final D draft, final Consumer<D> values) {
        values.accept(draft);
        return record(type, draft);
    }

    /** Returns a record's values by component name, in component order. */
    public static Map<String, Object> values(final Record record) {
        final Map<String, Object> values = new LinkedHashMap<>();
        try {
            for (final RecordComponent component : record.getClass().getRecordComponents()) {
                values.put(component.getName(), component.getAccessor().invoke(record));
            }
        } catch (final ReflectiveOperationException problem) {
            throw new IllegalStateException("no values of " + record.getClass(), problem);
        }
        return values;
    }

    /** Copies the original into the draft, applies the change, and returns a new record. */
    @SuppressWarnings("unchecked")
    public static <R extends Record, D> R changed(
            final R original, final D draft, final Consumer<D> change) {
        final Class<R> type = (Class<R>) original.getClass();
        try {
            for (final Map.Entry<String, Object> value : values(original).entrySet()) {
                draft.getClass().getField(value.getKey()).set(draft, value.getValue());
            }
        } catch (final ReflectiveOperationException problem) {
            throw new IllegalStateException("no draft of " + type, problem);
        }
        return filled(type, draft, change);
    }
}
