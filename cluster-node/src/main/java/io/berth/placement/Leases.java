package io.berth.placement;

import io.berth.placement.message.Preface;
import io.berth.placement.message.WorkerMessages.LongLease;
import io.berth.placement.state.CellTable;
import io.berth.placement.state.Limits;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.WorkerTable;
import io.berth.schemas.protocol.RejectReason;

/**
 * Leases that an operator has raised (rule 51). Each is granted for one message of one worker,
 * which is not dead before it is over. So a lowered lease needs nobody's confirmation, and a worker
 * that knows no long ones keeps lease and graces of the settings.
 */
public final class Leases {
    private static final long LONGEST_NS = 30_000_000_000L;

    /** A busy worker gets a long lease no more often than this. */
    private static final long RENEW_NS = 250_000_000L;

    /** One part in so many is added to the grace for a slow clock; rule 24 allows for 1 %. */
    private static final int SLOW_CLOCK = 64;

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
        if (!state.level.isAtLeast(2)) {
            return RejectReason.UNSUPPORTED_VERSION;
        }
        final long shortestNs = state.settings.leaseNs();
        if (!Limits.isIn(leaseNs, shortestNs, Math.max(shortestNs, LONGEST_NS))) {
            return RejectReason.INVALID_ARGUMENT;
        }
        state.cell.set(CellTable.LEASE_EXTRA_NS, leaseNs - shortestNs);
        return RejectReason.NONE;
    }

    /** Null below feature level 2. */
    Preface.OfPolicy describe() {
        return state.level.isAtLeast(2)
                ? new Preface.OfPolicy(
                        leaseNs(), state.settings.leaseNs(), state.settings.maxPayloadLength())
                : null;
    }

    /** The message with this number has been acknowledged. */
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

    /** After this a lease that is granted now is surely over. */
    long shortGraceNs() {
        return state.settings.workerShortGraceNs() + extraNs() + extraNs() / SLOW_CLOCK;
    }

    public long leaseNs() {
        return state.settings.leaseNs() + extraNs();
    }

    private long extraNs() {
        return state.cell.get(CellTable.LEASE_EXTRA_NS);
    }
}
