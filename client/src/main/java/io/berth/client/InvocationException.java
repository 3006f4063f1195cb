package io.berth.client;

/** A call did not return a result. The message is a single line. */
public final class InvocationException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final transient InvocationResult result;

    InvocationException(final InvocationResult result) {
        super(result.message());
        this.result = result;
    }

    /** Returns the call's outcome. */
    public InvocationResult result() {
        return result;
    }
}
