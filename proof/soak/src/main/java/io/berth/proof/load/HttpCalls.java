package io.berth.proof.load;

import io.berth.schemas.protocol.PlacementKind;
import io.netty.buffer.ByteBuf;

/** What an {@link HttpLoadTarget} sends, and what the responses mean. */
public interface HttpCalls {
    /** Returns the whole request of a call. Runs on the load's thread. */
    byte[] request(int index, int functionIndex, long runNs);

    /**
     * Returns how a successful call was placed: NONE if that is unknown, and null if its result is
     * wrong.
     */
    PlacementKind check(int index, long runNs, ByteBuf result);

    /**
     * Returns whether the calls go to a route or function URL, where the function chooses the
     * status.
     */
    boolean isRoute();
}
