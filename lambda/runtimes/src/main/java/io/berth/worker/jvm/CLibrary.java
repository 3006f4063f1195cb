package io.berth.worker.jvm;

import java.lang.invoke.MethodHandle;
import java.lang.reflect.Array;
import java.lang.reflect.Method;
import java.nio.Buffer;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Calls functions of the C library that take up to three integers or addresses. It reaches {@code
 * java.lang.foreign} by reflection, because Berth is compiled for Java 17.
 */
public final class CLibrary {
    /** The first version of Java that has {@code java.lang.foreign}. */
    public static final int RELEASE = 22;

    private final Object linker;
    private final Object symbols;
    private final Object signature;
    private final Method find;
    private final Method link;
    private final Object noOptions;
    private final Method ofBuffer;
    private final Method address;

    CLibrary() throws ReflectiveOperationException {
        final Class<?> linkers = type("Linker");
        final Class<?> segments = type("MemorySegment");
        final Class<?> layouts = type("MemoryLayout");
        final Class<?> signatures = type("FunctionDescriptor");
        linker = linkers.getMethod("nativeLinker").invoke(null);
        symbols = linkers.getMethod("defaultLookup").invoke(linker);
        find = type("SymbolLookup").getMethod("find", String.class);
        // Arguments travel in registers, so a function ignores those that it does not have.
        final Object arguments = Array.newInstance(layouts, 3);
        for (int i = 0; i < 3; i++) {
            Array.set(arguments, i, type("ValueLayout").getField("JAVA_LONG").get(null));
        }
        signature =
                signatures
                        .getMethod("of", layouts, arguments.getClass())
                        .invoke(
                                null,
                                type("ValueLayout").getField("JAVA_INT").get(null),
                                arguments);
        noOptions = Array.newInstance(type("Linker$Option"), 0);
        link = linkers.getMethod("downcallHandle", segments, signatures, noOptions.getClass());
        ofBuffer = segments.getMethod("ofBuffer", Buffer.class);
        address = segments.getMethod("address");
    }

    private static Class<?> type(final String name) throws ClassNotFoundException {
        return Class.forName("java.lang.foreign.".concat(name));
    }

    /** Returns a function for {@link #call}. */
    MethodHandle function(final String name) throws ReflectiveOperationException {
        final Object symbol = ((Optional<?>) find.invoke(symbols, name)).orElseThrow();
        return (MethodHandle) link.invoke(linker, symbol, signature, noOptions);
    }

    /** Returns the address of a direct buffer's position. It is valid while the buffer is held. */
    long addressOf(final ByteBuffer buffer) throws ReflectiveOperationException {
        return (Long) address.invoke(ofBuffer.invoke(null, buffer));
    }

    /** Returns the function's result, and throws if it is negative. */
    static int call(final MethodHandle function, final long a, final long b, final long c)
            throws Throwable {
        final int result = (int) function.invokeExact(a, b, c);
        if (result < 0) {
            throw new IllegalStateException("a function of the C library failed");
        }
        return result;
    }
}
