package io.berth.worker.function;

import java.io.OutputStream;

/** What a handler may know of the invocation that it handles. */
public interface InvocationContext {
    /**
     * @return id of the invocation, unique in the cell. Below 0 are those that ran under a booking
     *     without a word to the balancer, which does not know them.
     */
    long invocationId();

    /**
     * @return name of the function.
     */
    String functionName();

    /**
     * @return version of the function, from 1.
     */
    int functionVersion();

    /**
     * @return nanoseconds until the time limit; 0 when it has passed.
     */
    long remainingTimeNs();

    /**
     * Streams the result: each write goes to the caller at once, and waits while the caller is
     * behind. What the handler returns is the last part; what it throws is an error after the
     * parts. The stream need not be closed.
     *
     * @throws UnsupportedOperationException in a context that is not a worker's, as that of a test.
     */
    default OutputStream resultStream() {
        throw new UnsupportedOperationException("this context has no stream");
    }
}
