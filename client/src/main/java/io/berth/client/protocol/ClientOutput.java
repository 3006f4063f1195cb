package io.berth.client.protocol;

import org.agrona.DirectBuffer;

/**
 * The output of {@link ClientProtocol} to the cluster, to workers and to the caller. Each {@code
 * send…} method returns whether the transport accepted the message. False (back pressure, or not
 * connected) means that no byte was sent, and the protocol retries on a later poll. Implementations
 * must not throw; only {@link #callEnded} may call back into the protocol.
 */
public interface ClientOutput extends TransferOutput {
    /**
     * Sends one encoded message to the cluster on the current session.
     *
     * @param message starts at offset 0 and is valid only during this call.
     * @param isQuestion whether the cluster responds to this message.
     */
    boolean sendToBalancer(DirectBuffer message, int length, boolean isQuestion);

    /** Sends the placement to its worker, with the payload of the caller's attachment. */
    boolean sendRun(Placement placement, Object attachment);

    /** Acknowledges a result, so that the placement's worker can discard its copy. */
    boolean sendResultAck(Placement placement);

    /**
     * Reports the call's invocation id, which operators use to describe or cancel it. Called once
     * for each request that the cluster accepts, and for each booking that the call is sent under.
     */
    default void invocationKnown(
            final long callId, final Object attachment, final long invocationId) {}

    /** Returns the ID of the worker in this process, or 0 if there is none. */
    default long ownWorkerId() {
        return 0;
    }

    /** Sends Ping to the placement's worker (rule 75). */
    default PingResult sendPing(final Placement placement) {
        return PingResult.UNSUPPORTED;
    }

    /** Whether nobody awaits the call's result any more. */
    default boolean isAbandoned(final Object attachment) {
        return false;
    }

    /** Returns what keeps messages from the placement's worker, or "" for mere back pressure. */
    default String problemWith(final Placement placement) {
        return "";
    }

    /** Returns what the transport knows about a call that fails for this reason, or "". */
    default String problemBehind(final EndReason reason) {
        return "";
    }

    /** Reports the outcome, exactly once for each call. */
    void callEnded(CallOutcome outcome);
}
