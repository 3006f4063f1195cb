package io.berth.placement;

import io.berth.migration.LevelRule;
import io.berth.placement.state.ClusterTable;
import io.berth.placement.state.PlacementState;
import io.berth.schemas.protocol.WorkerState;

/**
 * Postpones deaths while most workers are silent, because the fault is then probably the leader's
 * (rule 68). A later death is always safe.
 */
final class MassSilence {
    private static final int MIN_WORKERS = 3;

    /** How long to wait for the next worker to resume. */
    private static final long PATIENCE_NS = 30_000_000_000L;

    private static final long LONGEST_NS = 300_000_000_000L;

    private final PlacementState state;
    private final ClusterTable cell;

    MassSilence(final PlacementState state) {
        this.state = state;
        cell = state.cell;
    }

    /** Returns the time before which no grace period ends. */
    long untilNs() {
        return cell.get(ClusterTable.SILENCE_UNTIL_NS);
    }

    /** Like {@link #untilNs}, for clients. */
    long clientsUntilNs() {
        return Math.max(untilNs(), cell.get(ClusterTable.CLIENTS_HELD_UNTIL_NS));
    }

    /**
     * A restart closes every session, and a client that logs in late would lose its standing
     * bookings.
     */
    void onTerm() {
        if (!state.standing.isEmpty()) {
            cell.set(ClusterTable.CLIENTS_HELD_UNTIL_NS, state.nowNs() + PATIENCE_NS);
        }
    }

    void onDisconnected() {
        final int silent = state.fleet.workers(WorkerState.DISCONNECTED);
        final int heard =
                state.fleet.workers(WorkerState.ACTIVE) + state.fleet.workers(WorkerState.DRAINING);
        if (silent == 1) {
            end();
        } else if (silent > heard
                && silent + heard >= MIN_WORKERS
                && cell.get(ClusterTable.SILENCE_LIMIT_NS) == 0
                && state.level.has(LevelRule.OUTAGES)) {
            cell.set(ClusterTable.SILENCE_LIMIT_NS, state.nowNs() + LONGEST_NS);
            cell.set(ClusterTable.SILENCE_UNTIL_NS, state.nowNs() + PATIENCE_NS);
        }
    }

    void onResumed() {
        if (untilNs() > state.nowNs()) {
            cell.set(
                    ClusterTable.SILENCE_UNTIL_NS,
                    Math.min(state.nowNs() + PATIENCE_NS, cell.get(ClusterTable.SILENCE_LIMIT_NS)));
        }
    }

    void end() {
        cell.set(ClusterTable.SILENCE_LIMIT_NS, 0);
        cell.set(ClusterTable.SILENCE_UNTIL_NS, 0);
    }
}
