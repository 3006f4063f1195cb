package io.berth.worker.jvm;

import static io.berth.worker.jvm.CLibrary.call;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.amazonaws.services.lambda.runtime.api.client.AWSLambda;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.invoke.MethodHandle;
import java.lang.ref.Reference;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * The main class of a spare JVM. It warms up, waits for a function's environment, and then starts
 * Lambda's client as an ordinary start does. The worker's class {@code Handover} describes the
 * exchange.
 *
 * <p>The environment is set in the C library, where child processes and native code find it. Java
 * copies it from there on the first call of {@link System#getenv}, so nothing may call that before.
 * The connection to the worker also uses the C library, because Java's network classes would read
 * their system properties before the function could set them.
 */
public final class SpareMain {
    private static final String API = "AWS_LAMBDA_RUNTIME_API=";

    /** Several times the largest environment. A function with a larger one gets no spare. */
    private static final int BUFFER_BYTES = 128 << 10;

    private static final int AF_INET = 2;
    private static final int SOCK_STREAM = 1;
    private static final int SOCKET_ADDRESS_BYTES = 16;

    private final CLibrary library = new CLibrary();
    private final MethodHandle read = library.function("read");
    private final MethodHandle write = library.function("write");
    private final MethodHandle close = library.function("close");
    private final MethodHandle clearenv = library.function("clearenv");
    private final MethodHandle setenv = library.function("setenv");
    private final ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER_BYTES);
    private final long address = library.addressOf(buffer);

    SpareMain() throws ReflectiveOperationException {}

    public static void main(final String[] args) throws Throwable {
        WarmUp.withoutEnvironment();
        if (new SpareMain().receiveFunction()) {
            AWSLambda.main(new String[] {System.getenv("_HANDLER")});
        }
    }

    /** Returns false if this process cannot serve the function, which the worker then starts. */
    private boolean receiveFunction() throws Throwable {
        try {
            final int socket = connect();
            call(write, socket, address, 1);
            int length = 0;
            while (length < 2 || buffer.getShort(length - 2) != 0) {
                final int count = call(read, socket, address + length, BUFFER_BYTES - length);
                if (count == 0) {
                    return false;
                }
                length += count;
            }
            replaceEnvironment();
            // Java must not have made its copy yet.
            if (System.getenv("_BERTH_SPARE") != null) {
                return false;
            }
            call(write, socket, address, 1);
            call(close, socket, 0, 0);
            return true;
        } finally {
            Reference.reachabilityFence(buffer);
        }
    }

    private int connect() throws Throwable {
        final String[] parts = runtimeApi().replace('.', ':').split(":");
        buffer.order(ByteOrder.nativeOrder()).putShort((short) AF_INET);
        buffer.order(ByteOrder.BIG_ENDIAN).putShort((short) Integer.parseInt(parts[4]));
        for (int i = 0; i < 4; i++) {
            buffer.put((byte) Integer.parseInt(parts[i]));
        }
        final int socket = call(library.function("socket"), AF_INET, SOCK_STREAM, 0);
        call(library.function("connect"), socket, address, SOCKET_ADDRESS_BYTES);
        return socket;
    }

    private static String runtimeApi() throws IOException {
        try (InputStream environment = new FileInputStream("/proc/self/environ")) {
            for (final String entry :
                    new String(environment.readAllBytes(), ISO_8859_1).split("\0")) {
                if (entry.startsWith(API)) {
                    return entry.substring(API.length());
                }
            }
        }
        throw new IOException("the sandbox has no Runtime API");
    }

    /** The buffer holds entries of the form NAME=VALUE, each ended by NUL, and then another NUL. */
    private void replaceEnvironment() throws Throwable {
        final byte[] entries = new byte[BUFFER_BYTES];
        buffer.get(0, entries);
        call(clearenv, 0, 0, 0);
        for (int start = 0; entries[start] != 0; ) {
            final int equals = indexOf(entries, '=', start);
            buffer.put(equals, (byte) 0);
            call(setenv, address + start, address + equals + 1, 1);
            start = indexOf(entries, '\0', equals) + 1;
        }
    }

    private static int indexOf(final byte[] bytes, final char wanted, final int from) {
        int index = from;
        while (bytes[index] != wanted) {
            index++;
        }
        return index;
    }
}
