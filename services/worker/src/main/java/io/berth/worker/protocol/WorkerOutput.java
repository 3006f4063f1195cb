package io.berth.worker.protocol;

import io.berth.schemas.protocol.RejectReason;
import org.agrona.DirectBuffer;

/**
 * The transport for a worker's messages. A send returns false on back pressure or without a
 * connection, and the protocol retries later. True does not mean delivered: important messages are
 * resent until acknowledged. No method may throw, block, or call back into the protocol.
 */
public interface WorkerOutput {
    /**
     * Sends an encoded message to the balancer.
     *
     * @param message starts at offset 0 and is valid only during the call.
     */
    boolean sendToBalancer(DirectBuffer message, int length);

    /**
     * Sends an encoded BookingUse. The default drops it, so the worker gets no bookings.
     *
     * @param message starts at offset 0 and is valid only during the call.
     */
    default boolean sendBookingUse(final DirectBuffer message, final int length) {
        return true;
    }

    /**
     * Sends an encoded message to a caller. Also returns true if the caller is gone; the result is
     * still kept for a retry.
     *
     * @param replyTo the value that was passed in with the Run.
     * @param message starts at offset 0 and is valid only during the call.
     */
    boolean sendToCaller(long replyTo, DirectBuffer message, int length);

    /** Whether the caller is in this process, so that it can borrow a large result. */
    default boolean isLocal(final long replyTo) {
        return false;
    }

    /**
     * Like {@link #sendToCaller}, and passes a large result by reference to a caller that {@link
     * #isLocal}.
     */
    default boolean lendToCaller(
            final long replyTo, final DirectBuffer message, final int length, final byte[] result) {
        return true;
    }

    /** Whether the caller reads schema version 2, so that its result may come in chunks. */
    default boolean takesChunks(final long replyTo) {
        return false;
    }

    /** Whether the caller's connection can probably accept a chunk now. */
    default boolean hasRoomFor(final long replyTo) {
        return true;
    }

    /** Starts to open another cluster session, which replaces the silent one once it is open. */
    void seekSession();

    /** Abandons that search, because the current session has responded. */
    default void keepSession() {}

    /** Reports that the balancer rejected the registration, permanently or for this attempt. */
    default void helloRejected(RejectReason reason) {}

    /** Exits the process with the reason's exit code. Called once. */
    void halt(HaltReason reason);
}
