package io.berth.invoker;

import io.berth.client.PayloadSource;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** The payload of a call, which also tells the cluster client whether its caller has left. */
record CallPayload(DirectBuffer payloadBuffer, Invocation.CallerWatch caller)
        implements PayloadSource {
    CallPayload(final Invocation call) {
        this(new UnsafeBuffer(call.payload()), call.caller());
    }

    @Override
    public int payloadOffset() {
        return 0;
    }

    @Override
    public int payloadLength() {
        return payloadBuffer.capacity();
    }

    @Override
    public boolean isAbandoned() {
        return caller.hasLeft();
    }
}
