package io.berth.placement;

import io.berth.placement.message.ClientRequests.Invoke;
import io.berth.placement.message.IngressMessage;
import io.berth.placement.state.FeatureLevel;
import io.berth.schemas.protocol.SandboxKind;

/**
 * The inputs of the placement state machine: peer messages and events of the Raft log.
 *
 * <p>Each call applies one log entry. {@code timestampNs} is the entry's timestamp, which may jump
 * either way at a leader change (rule 7). Arguments are validated before any state changes, and no
 * argument value causes an exception. Not thread-safe.
 */
public interface PlacementCommands {
    // ---- Raft log events

    /**
     * Applies the first entry of a leadership term, without advancing cluster time.
     *
     * @param restoredEpoch after a restore from backup, the lowest cluster epoch that is certainly
     *     unused; otherwise 0. No IDs are issued until the epoch is raised that far.
     * @param featureLevel the {@link FeatureLevel} from now on, unless the current one is higher.
     */
    void newTerm(long timestampNs, long leadershipTermId, int restoredEpoch, int featureLevel);

    /** Starts a leadership term at the newest feature level. */
    default void newTerm(
            final long timestampNs, final long leadershipTermId, final int restoredEpoch) {
        newTerm(timestampNs, leadershipTermId, restoredEpoch, FeatureLevel.NEWEST);
    }

    /** Starts a leadership term whose leader was not restored from a backup. */
    default void newTerm(final long timestampNs, final long leadershipTermId) {
        newTerm(timestampNs, leadershipTermId, 0);
    }

    /** Handles a closed session. A session that no client or worker currently uses is ignored. */
    void sessionClosed(long timestampNs, long sessionId);

    /** A cluster timer fired; a stale, early or unknown id is harmless (rule 8). */
    void timerFired(long timestampNs, long timerId);

    /** Counts and digests an entry that cannot be decoded, without responding. */
    void undecodable(long timestampNs, long sessionId, int templateId);

    /**
     * Digests a message addressed to the nodes themselves; its content does not enter the state.
     */
    void nodeMessage(long timestampNs, long sessionId, int templateId);

    // ---- skipped entries (rule 32)

    /**
     * Counts and digests an entry that the operator chose to skip, and advances time. Due work runs
     * in the next entry. {@code logPosition} is the entry's end, in bytes.
     */
    void entrySkipped(long timestampNs, long logPosition);

    /** Skips a term's first entry, applying only the term ID, restored epoch and feature level. */
    void newTermSkipped(
            long timestampNs,
            long logPosition,
            long leadershipTermId,
            int restoredEpoch,
            int featureLevel);

    /** Skips an Invoke. A new request is rejected as INTERNAL, so that resends get a response. */
    void invokeSkipped(long timestampNs, long logPosition, Invoke invoke);

    // ---- messages

    /** Applies one message from a client, worker or operator. */
    void receive(long timestampNs, IngressMessage message);

    /**
     * A function's settings as given by an operator.
     *
     * @param provisionedConcurrency number of sandboxes to keep started.
     * @param scaleUpSize starts allowed per scale-up period, or 0 for the policy's default.
     * @param labels comma-separated labels that a worker must have; may be empty.
     */
    record FunctionSettings(
            String tenant,
            String name,
            SandboxKind kind,
            String code,
            long timeoutNs,
            long keepAliveNs,
            long expectedStartUpNs,
            int memoryMb,
            long reservedConcurrency,
            int maxQueued,
            int provisionedConcurrency,
            int scaleUpSize,
            String labels) {
        /** Value of {@code reservedConcurrency} where none is reserved. */
        public static final long NONE_RESERVED = 0xFFFF_FFFFL;

        /** Creates settings without provisioned concurrency or labels, at the default scale-up. */
        public FunctionSettings(
                final String tenant,
                final String name,
                final SandboxKind kind,
                final String code,
                final long timeoutNs,
                final long keepAliveNs,
                final long expectedStartUpNs,
                final int memoryMb,
                final long reservedConcurrency,
                final int maxQueued) {
            this(
                    tenant,
                    name,
                    kind,
                    code,
                    timeoutNs,
                    keepAliveNs,
                    expectedStartUpNs,
                    memoryMb,
                    reservedConcurrency,
                    maxQueued,
                    0,
                    0,
                    "");
        }
    }
}
