package io.berth.placement;

import static io.berth.placement.state.RecordTable.NONE;

import io.berth.placement.message.OperatorMessages;
import io.berth.placement.message.OperatorMessages.CellEpochReply;
import io.berth.placement.state.ClusterIds;
import io.berth.placement.state.ClusterTable;
import io.berth.placement.state.Limits;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.RecordTable;
import io.berth.schemas.protocol.RejectReason;

/**
 * Manages the cluster epoch (rule 2): records evidence of state regression, keeps a restored state
 * from issuing IDs until the epoch is raised, and performs the raise. A raise invalidates all IDs
 * and tokens, and drops a bounded number of old clients and workers per log entry (rule 34).
 */
public final class ClusterEpochs {
    /** Highest epoch: IDs reserve seven bits for the epoch. */
    static final int MAX_EPOCH = 127;

    /** Retry delay for a client whose Hello proves that the state has regressed. */
    static final long RETRY_PROOF_NS = 1_000_000_000L;

    private static final int EPOCH_SHIFT = 56;

    /** Number of client rows and worker rows that a raise processes per log entry. */
    private static final int RECORDS_A_STEP = 256;

    private final PlacementCore core;
    private final PlacementState state;
    private final ClusterTable cell;

    ClusterEpochs(final PlacementCore core) {
        this.core = core;
        state = core.state;
        cell = state.cell;
    }

    // ---- guards

    /** Returns whether the cluster is closed: restored but not yet raised, or in mid-raise. */
    public boolean isClosed() {
        return isHeld() || isRaising();
    }

    boolean isRaising() {
        return cell.get(ClusterTable.RAISE_CURSOR) != NONE;
    }

    private boolean isHeld() {
        return cell.get(ClusterTable.HELD_EPOCH) > state.cellEpoch();
    }

    /** Returns the time until workers may register again after a raise, or 0 if they may now. */
    long settlingNs() {
        final long leftNs = cell.get(ClusterTable.SETTLED_AT_NS) - state.nowNs();
        return leftNs > 0 ? leftNs : 0;
    }

    /** Rejects an operator command while the cluster is closed. Returns true if it did. */
    public boolean refuses(final long sessionId, final long correlationId) {
        if (isClosed()) {
            core.operators.answer(sessionId, correlationId, 0, 0, RejectReason.CELL_HELD);
            return true;
        }
        return false;
    }

    // ---- state regression

    /**
     * Handles the start of a leadership term.
     *
     * @param restoredEpoch after a restore, the lowest epoch that is certainly unused; otherwise 0.
     */
    void onTerm(final int restoredEpoch) {
        core.silence.onTerm();
        if (restoredEpoch <= MAX_EPOCH && restoredEpoch > cell.get(ClusterTable.HELD_EPOCH)) {
            cell.set(ClusterTable.HELD_EPOCH, restoredEpoch);
        }
    }

    /** Records that a Hello carried an epoch or token that this state never issued. */
    void proved(final long epochShown, final long tokenShown, final boolean isWorker) {
        if (tokenShown > cell.get(ClusterTable.HIGHEST_TOKEN_SHOWN)) {
            cell.set(ClusterTable.HIGHEST_TOKEN_SHOWN, tokenShown);
        }
        final long ofToken = tokenShown >>> EPOCH_SHIFT;
        final long shown = epochShown > ofToken ? epochShown : ofToken;
        if (shown > cell.get(ClusterTable.HIGHEST_EPOCH_SHOWN)) {
            cell.set(ClusterTable.HIGHEST_EPOCH_SHOWN, (int) shown);
        }
        if (isWorker) {
            cell.add(ClusterTable.WORKER_PROOFS, 1);
        } else {
            cell.add(ClusterTable.CLIENT_PROOFS, 1);
        }
    }

    /** Returns how many Hellos since the last raise carried a never-issued epoch or token. */
    long proofs() {
        return cell.get(ClusterTable.WORKER_PROOFS) + cell.get(ClusterTable.CLIENT_PROOFS);
    }

    // ---- the raise

    /** Handles an operator's command to raise the epoch, abandoning all work of the current one. */
    public void raise(
            final long sessionId,
            final long correlationId,
            final long wanted,
            final long settleNs,
            final boolean ignoreShown) {
        final RejectReason reason = refusal(wanted, settleNs, ignoreShown);
        if (reason == RejectReason.NONE) {
            raiseTo((int) (wanted == 0 ? next(ignoreShown) : wanted), settleNs);
        }
        describe(sessionId, correlationId, reason);
    }

    private RejectReason refusal(
            final long wanted, final long settleNs, final boolean ignoreShown) {
        if (!state.isInitialised()) {
            return RejectReason.NOT_INITIALISED;
        }
        if (settleNs != 0 && !Limits.isDuration(settleNs)) {
            return RejectReason.INVALID_ARGUMENT;
        }
        if (isRaising()) {
            return RejectReason.CELL_HELD;
        }
        final long epoch = wanted == 0 ? next(ignoreShown) : wanted;
        return epoch < next(ignoreShown) || epoch > MAX_EPOCH
                ? RejectReason.CELL_EPOCH_REFUSED
                : RejectReason.NONE;
    }

    /** Returns the lowest epoch that has certainly never been used. */
    private int next(final boolean ignoreShown) {
        final int current = state.cellEpoch();
        final int shown = ignoreShown ? 0 : cell.get(ClusterTable.HIGHEST_EPOCH_SHOWN);
        final int used = shown > current ? shown : current;
        return cell.get(ClusterTable.HELD_EPOCH) > used
                ? cell.get(ClusterTable.HELD_EPOCH)
                : used + 1;
    }

    private void raiseTo(final int epoch, final long settleNs) {
        cell.set(ClusterTable.CELL_EPOCH, epoch);
        cell.add(ClusterTable.RAISES, 1);
        cell.add(ClusterTable.GIVEN_UP_INVOCATIONS, state.invocations.size());
        cell.add(ClusterTable.GIVEN_UP_SANDBOXES, state.sandboxes.size());
        cell.set(ClusterTable.SETTLED_AT_NS, state.nowNs() + settleNs);
        cell.set(ClusterTable.WORKER_PROOFS, 0);
        cell.set(ClusterTable.CLIENT_PROOFS, 0);
        cell.set(ClusterTable.HIGHEST_TOKEN_SHOWN, 0);
        cell.set(ClusterTable.HIGHEST_EPOCH_SHOWN, 0);
        cell.set(ClusterTable.RAISE_CURSOR, 0);
        core.outages.onHistoryLost(settleNs);
    }

    /** Drops the next batch of clients and workers of the previous epoch. */
    void step() {
        if (!isRaising()) {
            return;
        }
        final int from = cell.get(ClusterTable.RAISE_CURSOR);
        final int to = from + RECORDS_A_STEP;
        for (int i = from; i < to; i++) {
            if (state.clients.isLive(i)) {
                core.clientSessions.letGo(i);
            }
            if (state.workers.isLive(i)) {
                core.workerSessions.letGo(i);
            }
        }
        final boolean isDone = to >= state.clients.highWater() && to >= state.workers.highWater();
        cell.set(ClusterTable.RAISE_CURSOR, isDone ? NONE : to);
    }

    public void describe(
            final long sessionId, final long correlationId, final RejectReason reason) {
        final CellEpochReply answer = new CellEpochReply();
        answer.reason = reason;
        answer.status =
                new OperatorMessages.CellEpochStatus(
                        state.cellEpoch(),
                        isHeld() ? cell.get(ClusterTable.HELD_EPOCH) : 0,
                        isRaising(),
                        settlingNs(),
                        ClusterIds.token(state.cellEpoch(), cell.get(ClusterTable.TOKEN_COUNTER)),
                        cell.get(ClusterTable.HIGHEST_EPOCH_SHOWN),
                        cell.get(ClusterTable.HIGHEST_TOKEN_SHOWN),
                        cell.get(ClusterTable.WORKER_PROOFS),
                        cell.get(ClusterTable.CLIENT_PROOFS),
                        cell.get(ClusterTable.RAISES),
                        cell.get(ClusterTable.GIVEN_UP_INVOCATIONS),
                        cell.get(ClusterTable.GIVEN_UP_SANDBOXES));
        core.operators.send(answer, sessionId, correlationId);
    }

    // ---- the checks of a client's or worker's Hello

    /** Rejects the Hello if a check fails, and returns true if it did. */
    public boolean refusesHello(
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
                || !Limits.isIn(cellEpochSeen, 0, MAX_EPOCH)) {
            reason = RejectReason.INVALID_ARGUMENT;
        } else if (isAheadOfState(cellEpochSeen, highestTokenSeen)) {
            reason = RejectReason.CELL_EPOCH_BEHIND;
            retryAfterNs = isWorker ? 0 : RETRY_PROOF_NS;
            proved(cellEpochSeen, highestTokenSeen, isWorker);
        } else if (isWorker && isOfFormerEpoch(cellEpochSeen)) {
            reason = RejectReason.INCARNATION_DEAD;
        } else if (isClosed() || isWorker && settlingNs() > 0) {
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
        return cellEpochSeen != 0 && (cellEpochSeen != state.cellEpoch() || isClosed());
    }

    private long retryHeldNs() {
        final long leftNs = settlingNs();
        return leftNs > 0 && leftNs < Limits.RETRY_HELLO_NS ? leftNs : Limits.RETRY_HELLO_NS;
    }

    /** Returns whether the peer saw a never-issued epoch or token: state regression (rule 2). */
    private boolean isAheadOfState(final long cellEpochSeen, final long highestTokenSeen) {
        final long newest =
                ClusterIds.token(state.cellEpoch(), state.cell.get(ClusterTable.TOKEN_COUNTER));
        return highestTokenSeen > newest || cellEpochSeen > state.cellEpoch();
    }
}
