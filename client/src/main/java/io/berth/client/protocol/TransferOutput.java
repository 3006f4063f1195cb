package io.berth.client.protocol;

import org.agrona.DirectBuffer;

/**
 * The part of {@link ClientOutput} for attributes, large payloads and streamed results. The
 * defaults treat every worker as schema version 1, which supports none of these.
 */
public interface TransferOutput {
    /** The worker's schema version is unknown until its response channel is connected. */
    int NOT_CONNECTED = 0;

    /** The schema version that the worker of the placement reads, or {@link #NOT_CONNECTED}. */
    default int versionOf(final Placement placement) {
        return 1;
    }

    /**
     * Like {@link ClientOutput#sendRun}, but with the request's attributes and stream flag. A
     * payload too long for one message is omitted and follows in chunks.
     *
     * @param payloadId identifies the payload across all placements of the call.
     */
    default boolean sendOpenRun(
            final Placement placement,
            final Object attachment,
            final InvokeRequest request,
            final long payloadId) {
        return false;
    }

    /**
     * Whether a large payload goes with its OpenRun by reference, because the worker is in this
     * process.
     */
    default boolean lends(final Placement placement, final Object attachment) {
        return false;
    }

    /** Whether the worker's bulk channel has space, so that encoding a chunk is worthwhile. */
    default boolean hasBulkRoom(final Placement placement) {
        return true;
    }

    /** Sends a chunk or credit on the bulk channel, which is separate from small messages. */
    default boolean sendBulk(
            final Placement placement, final DirectBuffer message, final int length) {
        return false;
    }

    /** Wraps {@code view} around the part of the payload that is available so far. */
    default void viewPayload(final Object attachment, final DirectBuffer view) {}

    /** Reports the start of a streamed result, once, before its first part. */
    default void resultBegins(
            final Object attachment, final String contentType, final int version) {}

    /** Delivers the next part, valid only during this callback, which may start or cancel calls. */
    default void resultPart(
            final Object attachment,
            final DirectBuffer buffer,
            final int offset,
            final int length) {}

    /** Returns how many delivered bytes the caller has not read yet, for flow control. */
    default int resultUnread(final Object attachment) {
        return 0;
    }
}
