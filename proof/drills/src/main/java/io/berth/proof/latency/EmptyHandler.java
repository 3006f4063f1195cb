package io.berth.proof.latency;

import io.berth.worker.function.FunctionHandler;
import io.berth.worker.function.InvocationContext;

/** A Java function that returns its payload. It is packaged alone in a jar. */
public final class EmptyHandler implements FunctionHandler {
    @Override
    public byte[] handle(final byte[] payload, final InvocationContext context) {
        return payload;
    }
}
