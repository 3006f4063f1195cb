package io.berth.node.aeron;

import io.berth.node.NodeStartException;
import java.lang.reflect.Field;

/** Accesses Aeron's private fields where it has no hook. A missing field fails the start. */
public final class AeronFields {
    private AeronFields() {}

    static Field find(final Object owner, final String name) {
        try {
            final Field field = owner.getClass().getDeclaredField(name);
            field.setAccessible(true);
            return field;
        } catch (final NoSuchFieldException failure) {
            throw unsupported(failure);
        }
    }

    public static Object read(final Object owner, final String name) {
        try {
            return find(owner, name).get(owner);
        } catch (final IllegalAccessException failure) {
            throw unsupported(failure);
        }
    }

    public static void write(final Object owner, final String name, final Object value) {
        try {
            find(owner, name).set(owner, value);
        } catch (final IllegalAccessException failure) {
            throw unsupported(failure);
        }
    }

    static void setLong(final Field field, final Object owner, final long value) {
        try {
            field.setLong(owner, value);
        } catch (final IllegalAccessException failure) {
            throw unsupported(failure);
        }
    }

    private static NodeStartException unsupported(final ReflectiveOperationException failure) {
        return NodeStartException.badEnvironment(
                "this version of Aeron or Java is not supported: " + failure);
    }
}
