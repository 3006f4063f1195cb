package io.berth.transport;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Field;
import java.lang.reflect.Method;

/** Accesses Aeron's private members where it has no hook. A missing one fails the start. */
public final class AeronFields {
    private AeronFields() {}

    /** Finds a field of the class or of a superclass. */
    public static Field find(final Class<?> type, final String name) {
        try {
            final Field field = type.getDeclaredField(name);
            field.setAccessible(true);
            return field;
        } catch (final NoSuchFieldException failure) {
            if (type.getSuperclass() == null) {
                throw unsupported(failure);
            }
            return find(type.getSuperclass(), name);
        }
    }

    public static MethodHandle method(
            final Class<?> type, final String name, final Class<?>... parameters) {
        try {
            final Method method = type.getDeclaredMethod(name, parameters);
            method.setAccessible(true);
            return MethodHandles.lookup().unreflect(method);
        } catch (final ReflectiveOperationException failure) {
            throw unsupported(failure);
        }
    }

    public static Object read(final Object owner, final String name) {
        try {
            return find(owner.getClass(), name).get(owner);
        } catch (final IllegalAccessException failure) {
            throw unsupported(failure);
        }
    }

    public static void write(final Object owner, final String name, final Object value) {
        try {
            find(owner.getClass(), name).set(owner, value);
        } catch (final IllegalAccessException failure) {
            throw unsupported(failure);
        }
    }

    public static void setLong(final Field field, final Object owner, final long value) {
        try {
            field.setLong(owner, value);
        } catch (final IllegalAccessException failure) {
            throw unsupported(failure);
        }
    }

    private static DriverStartException unsupported(final ReflectiveOperationException failure) {
        return new DriverStartException(
                "this version of Aeron or Java is not supported: " + failure);
    }
}
