package io.berth.client;

import io.berth.client.protocol.CallOutcome;
import io.berth.client.protocol.Placement;
import org.agrona.DirectBuffer;

/** Receives the outcome of each call, exactly once, on the client's thread. */
@FunctionalInterface
public interface CallListener {
    /** Reports an outcome, which is valid only during this callback. It may start other calls. */
    void onCallEnded(CallOutcome outcome);

    /**
     * Reports the invocation id that operators use to describe or cancel the call. A retry gets a
     * new id. It is called before the outcome, if the call gets an id at all, and must be short.
     */
    default void onInvocationKnown(
            final long callId, final PayloadSource attachment, final long invocationId) {}

    /**
     * Called before each attempt to send a call's payload, including resends. It must be short, and
     * the placement is valid only during this callback.
     */
    default void onPayloadLeaves(final PayloadSource attachment, final Placement placement) {}

    /**
     * Reports the start of a streamed result, once, before its first part.
     *
     * @param contentType the type that the function set, or empty.
     * @param version the published version that runs, or 0 for $LATEST.
     */
    default void onResultBegins(
            final PayloadSource attachment, final String contentType, final int version) {}

    /**
     * Delivers the next part, valid only during this callback. The result is complete only if the
     * outcome is RAN with reason NONE. If this callback throws, the part is lost.
     */
    default void onResultPart(
            final PayloadSource attachment,
            final DirectBuffer buffer,
            final int offset,
            final int length) {}

    /**
     * Returns how many delivered bytes are still unread. At 256 KiB delivery pauses, which applies
     * back pressure to the function. Near that limit it is called in every duty cycle.
     */
    default int resultUnread(final PayloadSource attachment) {
        return 0;
    }
}
