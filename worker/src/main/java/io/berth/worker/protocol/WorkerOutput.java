package io.berth.worker.protocol;

import io.berth.schemas.protocol.RejectReason;
import org.agrona.DirectBuffer;

/**
 * Where a worker's messages go. A send returns false when it could not be done now (back pressure,
 * no connection): the protocol tries again on a later poll. True means handed over, not arrived:
 * what matters is sent until answered. No method may throw, block, or call back into the protocol.
 */
public interface WorkerOutput {
    /**
     * One encoded message to the balancer.
     *
     * @param message valid during the call, from its start.
     */
    boolean sendToBalancer(DirectBuffer message, int length);

    /**
     * One encoded BookingUse to the balancer, which an older one does not read. By default it is
     * dropped: then the worker gets no bookings.
     *
     * @param message valid during the call, from its start.
     */
    default boolean sendBookingUse(final DirectBuffer message, final int length) {
        return true;
    }

    /**
     * One encoded message to a caller. Also true where the caller is gone for good: a result stays
     * kept for a repeat.
     *
     * @param replyTo as it was given with the Run.
     * @param message valid during the call, from its start.
     */
    boolean sendToCaller(long replyTo, DirectBuffer message, int length);

    /** Whether the caller reads schema version 2, so that its result may come in chunks. */
    default boolean takesChunks(final long replyTo) {
        return false;
    }

    /** Whether it is worth making a chunk for the caller now. */
    default boolean hasRoomFor(final long replyTo) {
        return true;
    }

    /** The cluster session has given no answer for too long: close it and connect again. */
    void reconnect();

    /**
     * The lease has run out, as it does in a long election: the session may yet turn out to work.
     */
    default void doubtSession() {
        reconnect();
    }

    /** The balancer refuses this worker, for good or until it tries again. */
    default void helloRejected(RejectReason reason) {}

    /** The worker is done: end the process with the exit code of the reason. Called once. */
    void halt(HaltReason reason);
}
