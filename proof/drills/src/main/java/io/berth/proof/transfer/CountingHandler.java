package io.berth.proof.transfer;

import io.berth.worker.function.FunctionHandler;
import io.berth.worker.function.InvocationContext;
import java.nio.ByteBuffer;

/** A Java function that answers how many bytes it got. Stands alone in a jar. */
public final class CountingHandler implements FunctionHandler {
    @Override
    public byte[] handle(final byte[] payload, final InvocationContext context) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(payload.length).array();
    }
}
