package io.berth.placement;

import io.berth.placement.message.ClientRequests.Invoke;
import io.berth.placement.message.IngressMessage;
import io.berth.placement.state.FeatureLevel;
import io.berth.schemas.protocol.InvocationState;
import io.berth.schemas.protocol.SandboxKind;

/**
 * What the replicated log can ask of the placement state machine: the messages of its peers, and
 * what the log says by itself.
 *
 * <p>Every call is one log entry. {@code timestampNs} is the timestamp of the entry as the log has
 * it: it may step back or forth at a leader change, the state machine guards itself (rule 7). Every
 * argument is validated before anything changes; no call throws for any argument values. Single
 * threaded.
 */
public interface PlacementCommands {
    // ---- the log itself

    /**
     * The first entry of a leadership term; advances cluster time by nothing.
     *
     * @param restoredEpoch where the leader's node was started on a state restored from a backup:
     *     the least cell epoch that was surely never used; else 0. Below it nothing is issued until
     *     the epoch is raised.
     * @param featureLevel what is decided by from here on, unless the cell is above it already; see
     *     {@link FeatureLevel}.
     */
    void newTerm(long timestampNs, long leadershipTermId, int restoredEpoch, int featureLevel);

    /** The first entry of a leadership term of a new cell. */
    default void newTerm(
            final long timestampNs, final long leadershipTermId, final int restoredEpoch) {
        newTerm(timestampNs, leadershipTermId, restoredEpoch, FeatureLevel.NEWEST);
    }

    /** The first entry of a leadership term, led by a node whose state was not restored. */
    default void newTerm(final long timestampNs, final long leadershipTermId) {
        newTerm(timestampNs, leadershipTermId, 0);
    }

    /**
     * The cluster session is gone; ignored and counted unless it is the current session of a client
     * or worker.
     */
    void sessionClosed(long timestampNs, long sessionId);

    /** A cluster timer fired; a stale, early or unknown id is harmless (rule 8). */
    void timerFired(long timestampNs, long timerId);

    /**
     * An entry that did not decode, or a template that is not known: counted, digested, not
     * answered.
     */
    void undecodable(long timestampNs, long sessionId, int templateId);

    /** A message for the nodes themselves: nothing of it is in the state. */
    void nodeMessage(long timestampNs, long sessionId, int templateId);

    // ---- entries left out (rule 32)

    /**
     * An entry that the operator has left out: counted, digested with its position, and time moves;
     * what is due is run by the entry after it.
     *
     * @param logPosition where the entry ends in the log, in bytes.
     */
    void entrySkipped(long timestampNs, long logPosition);

    /**
     * {@link #entrySkipped} of the first entry of a term: of it only the term itself is taken, that
     * the state is a restored one, and the feature level.
     */
    void newTermSkipped(
            long timestampNs,
            long logPosition,
            long leadershipTermId,
            int restoredEpoch,
            int featureLevel);

    /**
     * {@link #entrySkipped} of an Invoke: a request that would have been new ends
     * Rejected(INTERNAL) in its slot, so that its resends are answered and do not fail as it did.
     */
    void invokeSkipped(long timestampNs, long logPosition, Invoke invoke);

    // ---- messages

    /** What a client, worker or operator says in one message. */
    void receive(long timestampNs, IngressMessage message);

    /**
     * Settings of a function as an operator gives them. Durations in nanoseconds, memory in MB.
     *
     * @param provisionedConcurrency sandboxes kept started, 0: none.
     * @param scaleUpSize sandboxes that may be started in a period of the policy; 0: as the policy
     *     says.
     * @param labels that a worker must carry, separated by commas; empty: none.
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

        /** Nothing provisioned, the cell's scale-up rate, no labels required. */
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

    /**
     * @return whether the state is final for a caller.
     */
    static boolean isFinal(final InvocationState state) {
        return state.value() >= InvocationState.COMPLETED.value()
                && state.value() <= InvocationState.REJECTED.value();
    }
}
