package io.berth.client.protocol;

import org.agrona.DirectBuffer;

/**
 * The part of {@link ClientOutput} for attributes, large payloads and streamed results. By default
 * every worker counts as one of schema version 1, and none of them leaves.
 */
public interface TransferOutput {
    /** What a worker reads is not known before its answers can arrive. */
    int NOT_CONNECTED = 0;

    /** The schema version that the worker of the placement reads, or {@link #NOT_CONNECTED}. */
    default int versionOf(final Placement placement) {
        return 1;
    }

    /**
     * As {@link ClientOutput#sendRun}, with what else the request asks for, and without a payload
     * that is too long for one message.
     *
     * @param payloadId the same under each placement of the call.
     */
    default boolean sendOpenRun(
            final Placement placement,
            final Object attachment,
            final InvokeRequest request,
            final long payloadId) {
        return false;
    }

    /** Whether it is worth making a chunk for the worker of the placement now. */
    default boolean hasBulkRoom(final Placement placement) {
        return true;
    }

    /** A chunk or a credit to the worker of the placement, apart from small messages. */
    default boolean sendBulk(
            final Placement placement, final DirectBuffer message, final int length) {
        return false;
    }

    /** Lets the view wrap as much of the payload as there is so far, from its start. */
    default void viewPayload(final Object attachment, final DirectBuffer view) {}

    /** The result of a call that wants a stream begins; once, before its parts. */
    default void resultBegins(
            final Object attachment, final String contentType, final int version) {}

    /** Its next bytes, valid during the call. May start and cancel calls. */
    default void resultPart(
            final Object attachment,
            final DirectBuffer buffer,
            final int offset,
            final int length) {}

    /** Bytes of those parts that still wait for their reader. */
    default int resultUnread(final Object attachment) {
        return 0;
    }
}
