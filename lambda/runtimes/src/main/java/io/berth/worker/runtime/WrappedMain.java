package io.berth.worker.runtime;

import java.lang.reflect.InvocationTargetException;

/**
 * Starts Lambda's client for Java behind an exec wrapper. Wrappers insert options before the last
 * argument, which they take for the main class, and may change {@code _HANDLER}. The client itself
 * needs the handler as an argument.
 */
public final class WrappedMain {
    static final String CLIENT = "com.amazonaws.services.lambda.runtime.api.client.AWSLambda";

    private WrappedMain() {}

    public static void main(final String[] args) throws Throwable {
        try {
            Class.forName(CLIENT)
                    .getMethod("main", String[].class)
                    .invoke(null, (Object) new String[] {System.getenv("_HANDLER")});
        } catch (final InvocationTargetException failed) {
            throw failed.getCause();
        }
    }
}
