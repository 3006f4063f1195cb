package io.berth.placement;

import io.berth.migration.LevelRule;
import io.berth.placement.message.Preface;
import io.berth.placement.message.WorkerMessages.LongLease;
import io.berth.placement.state.ClusterTable;
import io.berth.placement.state.Limits;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.WorkerTable;
import io.berth.schemas.protocol.RejectReason;

/**
 * Grants worker leases that an operator has lengthened (rule 51). Each long lease is granted for
 * one message of one worker, which is not declared dead before the lease expires. Shortening the
 * lease therefore needs no confirmation. Workers without bookings keep the configured lease and
 * graces.
 */
public final class Leases {
    private static final long LONGEST_NS = 30_000_000_000L;

    /** Minimum interval between two long leases for one worker. */
    private static final long RENEW_NS = 250_000_000L;

    /** The grace grows by 1/64 of the extension to cover slow clocks; rule 24 assumes 1 %. */
    static final int SLOW_CLOCK = 64;

    private final PlacementCore core;
    private final PlacementState state;
    private final WorkerTable workers;
    private final LongLease lease = new LongLease();

    Leases(final PlacementCore core) {
        this.core = core;
        this.state = core.state;
        this.workers = state.workers;
    }

    public RejectReason set(final long leaseNs) {
        if (!state.isInitialised()) {
            return RejectReason.NOT_INITIALISED;
        }
        if (!state.level.has(LevelRule.LEASES)) {
            return RejectReason.UNSUPPORTED_VERSION;
        }
        final long shortestNs = state.settings.leaseNs();
        if (!Limits.isIn(leaseNs, shortestNs, Math.max(shortestNs, LONGEST_NS))) {
            return RejectReason.INVALID_ARGUMENT;
        }
        state.cell.set(ClusterTable.LEASE_EXTRA_NS, leaseNs - shortestNs);
        return RejectReason.NONE;
    }

    /**
     * Returns the lease and payload settings for operators, or null before {@link
     * LevelRule#LEASES}.
     */
    Preface.OfPolicy describe() {
        return state.level.has(LevelRule.LEASES)
                ? new Preface.OfPolicy(
                        leaseNs(),
                        state.settings.leaseNs(),
                        state.settings.maxPayloadLength(),
                        core.outages.outageNs())
                : null;
    }

    /** Grants a long lease, if one is due, for the acknowledged message with this number. */
    void renew(final int worker, final long pulseNumber) {
        if (extraNs() == 0 || workers.get(worker, WorkerTable.TAKES_BOOKINGS) == 0) {
            return;
        }
        final long untilNs = state.nowNs() + shortGraceNs();
        if (untilNs - workers.get(worker, WorkerTable.LEASED_UNTIL_NS) >= RENEW_NS) {
            workers.set(worker, WorkerTable.LEASED_UNTIL_NS, untilNs);
            lease.pulseNumber = pulseNumber;
            lease.leaseNs = leaseNs();
            core.workerSessions.send(lease, worker);
        }
    }

    /** Returns the time after which a lease granted now has certainly expired. */
    long shortGraceNs() {
        return state.settings.workerShortGraceNs() + extraNs() + extraNs() / SLOW_CLOCK;
    }

    public long leaseNs() {
        return state.settings.leaseNs() + extraNs();
    }

    private long extraNs() {
        return state.cell.get(ClusterTable.LEASE_EXTRA_NS);
    }
}
