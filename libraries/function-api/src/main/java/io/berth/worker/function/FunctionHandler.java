package io.berth.worker.function;

import java.util.Map;

/**
 * A Java function. Each sandbox creates an instance through the public no-argument constructor, in
 * a separate class loader, and calls it from one thread, one invocation at a time. With {@code
 * --per-sandbox N}, N threads call that instance concurrently.
 */
public interface FunctionHandler {
    /**
     * Runs once on the sandbox's thread before the first invocation. An exception fails the start.
     */
    default void init(final String functionName) throws Exception {}

    /**
     * Like {@link #init(String)}, which it calls by default, with the variables that were set by
     * {@code --env}. An in-process function does not find them in {@link System#getenv}.
     */
    default void init(final String functionName, final Map<String, String> environment)
            throws Exception {
        init(functionName);
    }

    /**
     * Handles one invocation.
     *
     * <p>On a timeout or cancellation the thread is interrupted, and the handler should return
     * promptly. A handler that runs for another 2 s is stuck: the worker abandons its sandbox, and
     * exits if too many sandboxes are stuck.
     *
     * @param payload the caller's input, at most 6 MB; the handler may keep the array.
     * @param context valid until this method returns.
     * @return the result, at most 6 MB; null means an empty result.
     * @throws Exception to report a function error; the caller receives its class and message.
     */
    byte[] handle(byte[] payload, InvocationContext context) throws Exception;

    /** Runs once on the sandbox's thread when the sandbox stops, unless the handler is stuck. */
    default void close() throws Exception {}
}
