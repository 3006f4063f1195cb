package io.berth.placement;

import io.berth.placement.message.EgressMessage;

/**
 * What the placement state machine says, on every node, to whoever is told. The leader's publisher
 * turns it into egress; nothing here returns anything, so no decision can depend on whether a
 * message left (rule 36).
 *
 * <p>Durations in nanoseconds. Implementations must not throw and must not call back into the state
 * machine.
 */
public interface PlacementOutput {
    /**
     * Arm the one cluster timer; {@code timerId} only grows; {@code delayNs} counts from the
     * current entry.
     */
    void scheduleTimer(long timerId, long delayNs);

    /**
     * Ask the cluster to close a session whose peer was superseded; only if the container still
     * lists it.
     */
    void closeSession(long sessionId);

    /** A DigestMark was applied: every node publishes these with the log position. */
    void digestMarked(long entries, long rollingDigest, long structuralDigest);

    /**
     * A message to a client, worker or operator. Its object is filled again for the next one of its
     * kind.
     */
    void send(EgressMessage message);

    /** Why a sandbox of the function did not start; decides nothing. */
    default void startProblem(
            final long functionId, final int functionVersion, final String text) {}

    /** An alias of the function leads elsewhere, or is gone; decides nothing. */
    default void routesChanged(final long functionId) {}
}
