package io.berth.placement;

import io.berth.placement.message.EgressMessage;

/**
 * Receives the state machine's output on every node; only the leader transmits it. No method
 * returns a value, so no decision can depend on whether a message was sent (rule 36).
 * Implementations must neither throw nor call back into the state machine.
 */
public interface PlacementOutput {
    /** Arms the single cluster timer, relative to the current entry. Timer IDs only increase. */
    void scheduleTimer(long timerId, long delayNs);

    /** Closes a superseded session, if Aeron Cluster still has it open. */
    void closeSession(long sessionId);

    /** Reports the result of a DigestMark, which every node publishes with the log position. */
    void digestMarked(long entries, long rollingDigest, long structuralDigest);

    /** Sends a message to a client, worker or operator. The message object may be reused. */
    void send(EgressMessage message);

    /** Reports why a sandbox of the function failed to start. Informational only. */
    default void startProblem(
            final long functionId, final int functionVersion, final String text) {}

    /** Reports that an alias of the function was changed or deleted. Informational only. */
    default void routesChanged(final long functionId) {}
}
