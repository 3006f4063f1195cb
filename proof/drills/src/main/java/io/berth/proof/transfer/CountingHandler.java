package io.berth.proof.transfer;

import io.berth.worker.function.FunctionHandler;
import io.berth.worker.function.InvocationContext;
import java.nio.ByteBuffer;

/** A Java function that returns its payload's length. It is packaged alone in a jar. */
public final class CountingHandler implements FunctionHandler {
    @Override
    public byte[] handle(final byte[] payload, final InvocationContext context) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(payload.length).array();
    }
}
