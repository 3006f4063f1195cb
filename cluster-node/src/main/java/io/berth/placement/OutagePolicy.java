package io.berth.placement;

import io.berth.migration.LevelRule;
import io.berth.placement.state.ClusterTable;
import io.berth.placement.state.Limits;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.SandboxTable;
import io.berth.schemas.protocol.RejectReason;

/**
 * Keeps the time for which standing bookings serve without a leader, and tells when their leases
 * have expired (rule 67).
 */
public final class OutagePolicy {
    /** The policy of a new cluster. */
    public static final long DEFAULT_NS = 300_000_000_000L;

    public static final long LONGEST_NS = 3_600_000_000_000L;

    private final PlacementCore core;
    private final PlacementState state;
    private final ClusterTable cell;

    OutagePolicy(final PlacementCore core) {
        this.core = core;
        state = core.state;
        cell = state.cell;
    }

    /**
     * Also works before the cluster is initialised, so that a new cluster never lacks its policy.
     */
    public RejectReason set(final long outageNs) {
        if (!state.level.has(LevelRule.OUTAGES)) {
            return RejectReason.UNSUPPORTED_VERSION;
        }
        if (!Limits.isIn(outageNs, 0, LONGEST_NS)) {
            return RejectReason.INVALID_ARGUMENT;
        }
        cell.set(ClusterTable.EARLIER_LEASES_UNTIL_NS, leasedUntilNs(state.nowNs()));
        cell.set(ClusterTable.OUTAGE_NS, outageNs);
        return RejectReason.NONE;
    }

    long outageNs() {
        return cell.get(ClusterTable.OUTAGE_NS);
    }

    boolean grantsStanding() {
        return outageNs() > 0 && cell.get(ClusterTable.HALVED) == 0;
    }

    /** Returns when all leases have expired that were granted up to this time. */
    private long leasedUntilNs(final long grantedNs) {
        return Math.max(
                cell.get(ClusterTable.EARLIER_LEASES_UNTIL_NS),
                grantedNs + outageNs() + outageNs() / WorkerSessions.SLOW_CLOCK);
    }

    /** Records that a dead worker may still run calls in the sandbox's standing slots. */
    void strand(final int sandbox) {
        if (state.standing.in(sandbox) > 0) {
            state.sandboxes.set(sandbox, SandboxTable.SINCE_NS, state.nowNs());
        }
    }

    /** Returns when the last run in a lost sandbox's standing slots has ended. */
    long strandedUntilNs(final int sandbox) {
        return leasedUntilNs(state.sandboxes.get(sandbox, SandboxTable.SINCE_NS))
                + state.sandboxes.get(sandbox, SandboxTable.TIMEOUT_NS)
                + state.settings.timeoutMarginNs();
    }

    /**
     * Sets half of each limit aside after an epoch raise, whose settle time covers the longest run.
     */
    void onHistoryLost(final long settleNs) {
        final long untilNs = leasedUntilNs(state.nowNs());
        if (untilNs > state.nowNs() && settleNs > 0) {
            cell.set(
                    ClusterTable.HIDDEN_UNTIL_NS,
                    Math.max(cell.get(ClusterTable.HIDDEN_UNTIL_NS), untilNs + settleNs));
            cell.set(ClusterTable.HALVED, 1);
        }
    }

    /** Restores the whole limits once no hidden booking can run a call. */
    void poll() {
        if (cell.get(ClusterTable.HALVED) == 1
                && state.nowNs() >= cell.get(ClusterTable.HIDDEN_UNTIL_NS)) {
            cell.set(ClusterTable.HALVED, 0);
            core.cellPolicy.sweep();
        }
    }
}
