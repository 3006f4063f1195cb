package io.berth.transport;

import org.agrona.DirectBuffer;

/** A listener for a media driver's incoming traffic, called on the driver's thread. */
public interface ArrivalListener {
    /** Reports a data packet, and whether it ends a message. Heartbeats are not reported. */
    void onData(int streamId, boolean endsMessage);

    /** Reports that a peer is opening a stream to this process. */
    void onStream();

    /** Shows every valid frame that arrives at a socket or on a link, before it is dispatched. */
    default void onFrame(final DirectBuffer frame, final int length) {}
}
