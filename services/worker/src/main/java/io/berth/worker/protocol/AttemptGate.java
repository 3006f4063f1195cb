package io.berth.worker.protocol;

import io.berth.schemas.payload.RunEnd;
import io.berth.wire.ResultAttributes;

/** Decides whether an attempt of an SDK request may run. Called on the worker's thread. */
public interface AttemptGate {
    /** A gate that admits every attempt. */
    AttemptGate OPEN = new AttemptGate() {};

    /** Called each time the cluster accepts this worker's registration. */
    default void onWelcome(
            final long workerId, final long cellEpoch, final long registrationEpoch) {}

    /**
     * @param roster the version of the worker list that the caller knew when the attempt arrived.
     * @return null to run the function, or the error with which the run fails immediately.
     */
    default byte[] admit(
            final long token,
            final long request,
            final int attempt,
            final long roster,
            final int version) {
        return null;
    }

    /**
     * Admits an attempt before it is sent ahead to its sandbox. Until {@link #unreserve}, look-ups
     * find the request running. Returns false if {@link #admit} would refuse it.
     */
    default boolean reserve(final long request, final int attempt, final long roster) {
        return true;
    }

    /** Like {@link #admit}, for a reserved attempt that has begun. */
    default void admitReserved(final long token, final long request, final int version) {}

    /** Ends a reservation, because its attempt has begun or is back from its sandbox. */
    default void unreserve(final long request) {}

    /** Called for each part that a run streams to its caller. */
    default void onStreamed(final long token, final byte[] part) {}

    /** Called when the outcome of a run is sent to its caller. */
    default void onAnswered(
            final long token,
            final long invocationId,
            final long durationNs,
            final RunEnd end,
            final ResultAttributes attributes,
            final byte[] body) {}
}
