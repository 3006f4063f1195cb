package io.berth.placement;

import io.berth.placement.state.ClusterIds;
import io.berth.placement.state.ClusterTable;
import io.berth.placement.state.Limits;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.RecordTable;
import io.berth.schemas.protocol.RejectReason;

/** Applies the checks that every client's or worker's Hello must pass. */
public final class HelloValidator {
    private final PlacementCore core;
    private final PlacementState state;

    HelloValidator(final PlacementCore core) {
        this.core = core;
        state = core.state;
    }

    /** Rejects the Hello if a check fails, and returns true if it did. */
    public boolean refuses(
            final long sessionId,
            final long nonceHigh,
            final long nonceLow,
            final long cellEpochSeen,
            final long highestTokenSeen,
            final boolean isWorker) {
        final RejectReason reason;
        long retryAfterNs = 0;
        if (!state.isInitialised()) {
            reason = RejectReason.NOT_INITIALISED;
            retryAfterNs = Limits.RETRY_HELLO_NS;
        } else if (sessionId == RecordTable.NO_SESSION
                || !Limits.isIn(cellEpochSeen, 0, ClusterEpochs.MAX_EPOCH)) {
            reason = RejectReason.INVALID_ARGUMENT;
        } else if (isAheadOfState(cellEpochSeen, highestTokenSeen)) {
            reason = RejectReason.CELL_EPOCH_BEHIND;
            retryAfterNs = isWorker ? 0 : ClusterEpochs.RETRY_PROOF_NS;
            core.epochs.proved(cellEpochSeen, highestTokenSeen, isWorker);
        } else if (isWorker && isOfFormerEpoch(cellEpochSeen)) {
            reason = RejectReason.INCARNATION_DEAD;
        } else if (core.epochs.isClosed() || isWorker && core.epochs.settlingNs() > 0) {
            reason = RejectReason.CELL_HELD;
            retryAfterNs = retryHeldNs();
        } else {
            return false;
        }
        core.clientSessions.reject(sessionId, nonceHigh, nonceLow, retryAfterNs, reason);
        return true;
    }

    /** Returns whether the worker registered in a past or closing epoch and so must restart. */
    private boolean isOfFormerEpoch(final long cellEpochSeen) {
        return cellEpochSeen != 0 && (cellEpochSeen != state.cellEpoch() || core.epochs.isClosed());
    }

    private long retryHeldNs() {
        final long leftNs = core.epochs.settlingNs();
        return leftNs > 0 && leftNs < Limits.RETRY_HELLO_NS ? leftNs : Limits.RETRY_HELLO_NS;
    }

    /** Returns whether the peer saw a never-issued epoch or token: state regression (rule 2). */
    private boolean isAheadOfState(final long cellEpochSeen, final long highestTokenSeen) {
        final long newest =
                ClusterIds.token(state.cellEpoch(), state.cell.get(ClusterTable.TOKEN_COUNTER));
        return highestTokenSeen > newest || cellEpochSeen > state.cellEpoch();
    }
}
