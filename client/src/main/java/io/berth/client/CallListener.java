package io.berth.client;

import io.berth.client.protocol.CallOutcome;
import io.berth.client.protocol.Placement;
import org.agrona.DirectBuffer;

/** Told of the end of each call, exactly once, on the client's thread. */
@FunctionalInterface
public interface CallListener {
    /**
     * @param outcome valid during the callback only; its attachment is the caller's. May start
     *     other calls.
     */
    void onCallEnded(CallOutcome outcome);

    /**
     * The balancer has named the invocation of a call, by which operators describe and cancel it;
     * another one after a retry. Told before the end, where there is such a name; must be short.
     *
     * @param attachment the caller's.
     */
    default void onInvocationKnown(
            final long callId, final PayloadSource attachment, final long invocationId) {}

    /**
     * The payload of a call is about to be sent under a placement; told before each try, also when
     * it is sent again. Must be short.
     *
     * @param attachment the caller's.
     * @param placement valid during the callback only.
     */
    default void onPayloadLeaves(final PayloadSource attachment, final Placement placement) {}

    /**
     * The result of a call that wants a stream begins; once, before its parts.
     *
     * @param contentType as the function has named it, empty: it has not.
     * @param version the published version that runs; 0: $LATEST.
     */
    default void onResultBegins(
            final PayloadSource attachment, final String contentType, final int version) {}

    /**
     * Its next bytes, valid during the callback only. They were all only if the call ends RAN
     * without a reason. A callback that throws has lost its part.
     */
    default void onResultPart(
            final PayloadSource attachment,
            final DirectBuffer buffer,
            final int offset,
            final int length) {}

    /**
     * How many bytes of those parts still wait for their reader. At 256 KiB no more come, and the
     * function is held back. Asked in each turn while that is near.
     */
    default int resultUnread(final PayloadSource attachment) {
        return 0;
    }
}
