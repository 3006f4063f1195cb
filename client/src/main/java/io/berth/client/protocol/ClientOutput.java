package io.berth.client.protocol;

import org.agrona.DirectBuffer;

/**
 * What {@link ClientProtocol} says to the balancer, to workers and to its caller. A {@code send…}
 * returns whether the message was taken by the transport; on false (back pressure, not connected)
 * not one byte of it has left, and the protocol tries again on a later poll. Implementations must
 * not throw; only {@link #callEnded} may call back into the protocol.
 */
public interface ClientOutput extends TransferOutput {
    /**
     * One encoded message to the balancer, on the current session.
     *
     * @param message valid during the call, from its start.
     * @param isQuestion whether the balancer answers it.
     */
    boolean sendToBalancer(DirectBuffer message, int length, boolean isQuestion);

    /**
     * Placement and payload to a worker; {@code attachment} is the caller's, from which the payload
     * is taken.
     */
    boolean sendRun(Placement placement, Object attachment);

    /** Tells the worker of the placement that its result has arrived. */
    boolean sendResultAck(Placement placement);

    /**
     * The balancer has named the invocation of the call: by this id operators describe and cancel
     * it. Once for each of its requests that is taken into the log, and for each booking under
     * which it is sent.
     */
    default void invocationKnown(
            final long callId, final Object attachment, final long invocationId) {}

    /** Exactly once for each call. */
    void callEnded(CallOutcome outcome);
}
