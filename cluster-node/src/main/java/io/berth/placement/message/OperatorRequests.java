package io.berth.placement.message;

import io.berth.placement.LogEntries;
import io.berth.placement.PlacementCommands.FunctionSettings;
import io.berth.placement.message.OperatorMessages.StatusReply;
import io.berth.placement.state.CellSettings;
import io.berth.placement.state.PolicySettings;
import io.berth.placement.state.SettingsColumns;
import io.berth.placement.state.StateDigest;
import io.berth.schemas.protocol.BookingMode;
import io.berth.schemas.protocol.RejectReason;

/** What operators say to the state machine. */
public final class OperatorRequests {
    private OperatorRequests() {}

    /** Gives the cell its first settings. */
    public record InitialiseCell(long sessionId, long correlationId, CellSettings settings)
            implements IngressMessage {
        @Override
        public void apply(final long timestampNs, final LogEntries log) {
            log.begin(5, timestampNs).add(sessionId).add(correlationId);
            SettingsColumns.add(log.digest, settings);
            log.core.operators.initialise(sessionId, correlationId, settings);
        }
    }

    /** Creates a function, or gives it other settings. */
    public record CreateFunction(long sessionId, long correlationId, FunctionSettings settings)
            implements IngressMessage {
        @Override
        public void apply(final long timestampNs, final LogEntries log) {
            log.begin(6, timestampNs).add(sessionId).add(correlationId);
            add(log.digest, settings);
            if (!log.core.epochs.refuses(sessionId, correlationId)) {
                log.core.operators.createFunction(sessionId, correlationId, settings);
            }
        }
    }

    /** Sets whether a function gets bookings (rule 44). */
    public record SetBookings(
            long sessionId, long correlationId, String tenant, String name, BookingMode mode)
            implements IngressMessage {
        @Override
        public void apply(final long timestampNs, final LogEntries log) {
            log.begin(66, timestampNs).add(sessionId).add(correlationId).add(tenant).add(name);
            log.digest.add(mode == null ? -1 : mode.value());
            if (!log.core.epochs.refuses(sessionId, correlationId)) {
                log.core.operators.setBookings(sessionId, correlationId, tenant, name, mode);
            }
        }
    }

    /** Sets how many calls a sandbox of a function takes at once (rule 52). */
    public record SetPerSandbox(
            long sessionId, long correlationId, String tenant, String name, int perSandbox)
            implements IngressMessage {
        @Override
        public void apply(final long timestampNs, final LogEntries log) {
            log.begin(90, timestampNs).add(sessionId).add(correlationId).add(tenant).add(name);
            log.digest.add(perSandbox);
            if (!log.core.epochs.refuses(sessionId, correlationId)) {
                log.core.operators.setPerSandbox(
                        sessionId, correlationId, tenant, name, perSandbox);
            }
        }
    }

    /** Deletes a function. */
    public record DeleteFunction(long sessionId, long correlationId, String tenant, String name)
            implements IngressMessage {
        @Override
        public void apply(final long timestampNs, final LogEntries log) {
            log.begin(7, timestampNs).add(sessionId).add(correlationId).add(tenant).add(name);
            if (!log.core.epochs.refuses(sessionId, correlationId)) {
                log.core.operators.deleteFunction(sessionId, correlationId, tenant, name);
            }
        }
    }

    /** Lists functions from a cursor on. */
    public record ListFunctions(long sessionId, long correlationId, long cursor)
            implements IngressMessage {
        @Override
        public void apply(final long timestampNs, final LogEntries log) {
            log.begin(8, timestampNs).add(sessionId).add(correlationId).add(cursor);
            log.core.operators.listFunctions(sessionId, correlationId, cursor);
        }
    }

    /** Asks for one function. */
    public record DescribeFunction(long sessionId, long correlationId, String tenant, String name)
            implements IngressMessage {
        @Override
        public void apply(final long timestampNs, final LogEntries log) {
            log.begin(9, timestampNs).add(sessionId).add(correlationId).add(tenant).add(name);
            log.core.operators.describeFunction(sessionId, correlationId, tenant, name);
        }
    }

    /** Sets the limits of a tenant. A quota of 0 is none, and a negative one stays as it is. */
    public record SetTenant(
            long sessionId,
            long correlationId,
            String tenant,
            int concurrencyLimit,
            int weight,
            int maxQueued,
            int memoryQuotaMb,
            int codeQuotaMb)
            implements IngressMessage {
        /** Leaves the quotas as they are. */
        public SetTenant(
                final long sessionId,
                final long correlationId,
                final String tenant,
                final int concurrencyLimit,
                final int weight,
                final int maxQueued) {
            this(sessionId, correlationId, tenant, concurrencyLimit, weight, maxQueued, -1, -1);
        }

        @Override
        public void apply(final long timestampNs, final LogEntries log) {
            final StateDigest digest = log.begin(10, timestampNs);
            digest.add(sessionId).add(correlationId).add(tenant).add(concurrencyLimit).add(weight);
            digest.add(maxQueued);
            if (log.core.state.level.isAtLeast(3)) {
                digest.add(memoryQuotaMb).add(codeQuotaMb);
            }
            if (!log.core.epochs.refuses(sessionId, correlationId)) {
                log.core.operators.setTenant(this);
            }
        }
    }

    /** Lists workers from a cursor on. */
    public record ListWorkers(long sessionId, long correlationId, long cursor)
            implements IngressMessage {
        @Override
        public void apply(final long timestampNs, final LogEntries log) {
            log.begin(11, timestampNs).add(sessionId).add(correlationId).add(cursor);
            log.core.operators.listWorkers(sessionId, correlationId, cursor);
        }
    }

    /** Asks for the counts of the state. */
    public record QueryStatus(long sessionId, long correlationId) implements IngressMessage {
        @Override
        public void apply(final long timestampNs, final LogEntries log) {
            log.begin(12, timestampNs).add(sessionId).add(correlationId);
            final StatusReply answer = new StatusReply();
            answer.status = log.core.operators.status(log.count() - 1, log.digestBefore());
            answer.preface = log.core.bookingQueries.ofCell();
            log.core.operators.send(answer, sessionId, correlationId);
        }
    }

    /** Asks every node for its digests at this entry (rule 37). */
    public record MarkDigest(long sessionId, long correlationId) implements IngressMessage {
        @Override
        public void apply(final long timestampNs, final LogEntries log) {
            log.begin(13, timestampNs).add(sessionId).add(correlationId);
            log.core.digestWalk.mark(sessionId, correlationId, log.count(), log.digest);
        }
    }

    /** Lists tenants from a cursor on. */
    public record ListTenants(long sessionId, long correlationId, long cursor)
            implements IngressMessage {
        @Override
        public void apply(final long timestampNs, final LogEntries log) {
            log.begin(41, timestampNs).add(sessionId).add(correlationId).add(cursor);
            log.core.operators.listTenants(sessionId, correlationId, cursor);
        }
    }

    /** What may change while the cell runs; every node decides by it from this entry on. */
    public record SetPolicy(long sessionId, long correlationId, PolicySettings policy)
            implements IngressMessage {
        @Override
        public void apply(final long timestampNs, final LogEntries log) {
            log.begin(42, timestampNs).add(sessionId).add(correlationId);
            SettingsColumns.add(log.digest, policy);
            if (!log.core.epochs.refuses(sessionId, correlationId)) {
                log.core.cellPolicy.set(sessionId, correlationId, policy);
            }
        }
    }

    /** Sets the longest payload that the cell admits, in bytes. */
    public record SetMaxPayload(long sessionId, long correlationId, long maxPayloadLength)
            implements IngressMessage {
        @Override
        public void apply(final long timestampNs, final LogEntries log) {
            log.begin(266, timestampNs).add(sessionId).add(correlationId).add(maxPayloadLength);
            if (!log.core.epochs.refuses(sessionId, correlationId)) {
                final RejectReason reason = log.core.cellPolicy.setMaxPayload(maxPayloadLength);
                log.core.operators.answer(sessionId, correlationId, 0, 0, reason);
            }
        }
    }

    /** Sets the lease of workers that take bookings (rule 51). */
    public record SetLease(long sessionId, long correlationId, long leaseNs)
            implements IngressMessage {
        @Override
        public void apply(final long timestampNs, final LogEntries log) {
            log.begin(67, timestampNs).add(sessionId).add(correlationId).add(leaseNs);
            if (!log.core.epochs.refuses(sessionId, correlationId)) {
                final RejectReason reason = log.core.leases.set(leaseNs);
                log.core.operators.answer(sessionId, correlationId, 0, 0, reason);
            }
        }
    }

    /** Asks for the policy in force. */
    public record DescribePolicy(long sessionId, long correlationId) implements IngressMessage {
        @Override
        public void apply(final long timestampNs, final LogEntries log) {
            log.begin(43, timestampNs).add(sessionId).add(correlationId);
            log.core.cellPolicy.describe(sessionId, correlationId);
        }
    }

    /**
     * Gives a worker nothing new.
     *
     * @param deadlineNs what still runs then is stopped; 0: it may finish.
     */
    public record DrainWorker(long sessionId, long correlationId, String worker, long deadlineNs)
            implements IngressMessage {
        @Override
        public void apply(final long timestampNs, final LogEntries log) {
            final StateDigest digest = log.begin(44, timestampNs);
            digest.add(sessionId).add(correlationId).add(worker).add(deadlineNs);
            if (!log.core.epochs.refuses(sessionId, correlationId)) {
                log.core.workerDrains.drain(sessionId, correlationId, worker, deadlineNs);
            }
        }
    }

    /**
     * The slots of a worker whose machine is gone come free at once; refused while it is heard of.
     */
    public record ForgetWorker(long sessionId, long correlationId, String worker)
            implements IngressMessage {
        @Override
        public void apply(final long timestampNs, final LogEntries log) {
            log.begin(54, timestampNs).add(sessionId).add(correlationId).add(worker);
            if (!log.core.epochs.refuses(sessionId, correlationId)) {
                log.core.workerDrains.forget(sessionId, correlationId, worker);
            }
        }
    }

    /** Puts a drained worker back into use. */
    public record UndrainWorker(long sessionId, long correlationId, String worker)
            implements IngressMessage {
        @Override
        public void apply(final long timestampNs, final LogEntries log) {
            log.begin(45, timestampNs).add(sessionId).add(correlationId).add(worker);
            if (!log.core.epochs.refuses(sessionId, correlationId)) {
                log.core.workerDrains.undrain(sessionId, correlationId, worker);
            }
        }
    }

    /**
     * Drains every worker of the zone, and those that register there until it is restored.
     *
     * @param deadlineNs what still runs then is stopped; 0: it may finish.
     */
    public record EvacuateZone(long sessionId, long correlationId, int zone, long deadlineNs)
            implements IngressMessage {
        @Override
        public void apply(final long timestampNs, final LogEntries log) {
            log.begin(46, timestampNs).add(sessionId).add(correlationId).add(zone).add(deadlineNs);
            if (!log.core.epochs.refuses(sessionId, correlationId)) {
                log.core.workerDrains.evacuate(sessionId, correlationId, zone, deadlineNs);
            }
        }
    }

    /** Puts an evacuated zone back into use. */
    public record RestoreZone(long sessionId, long correlationId, int zone)
            implements IngressMessage {
        @Override
        public void apply(final long timestampNs, final LogEntries log) {
            log.begin(47, timestampNs).add(sessionId).add(correlationId).add(zone);
            if (!log.core.epochs.refuses(sessionId, correlationId)) {
                log.core.workerDrains.restore(sessionId, correlationId, zone);
            }
        }
    }

    /** Asks for one open invocation. */
    public record DescribeInvocation(long sessionId, long correlationId, long invocationId)
            implements IngressMessage {
        @Override
        public void apply(final long timestampNs, final LogEntries log) {
            log.begin(48, timestampNs).add(sessionId).add(correlationId).add(invocationId);
            log.core.invocationQueries.describe(sessionId, correlationId, invocationId);
        }
    }

    /** Ends an open invocation as the Cancel of its client would. */
    public record CancelInvocation(long sessionId, long correlationId, long invocationId)
            implements IngressMessage {
        @Override
        public void apply(final long timestampNs, final LogEntries log) {
            log.begin(49, timestampNs).add(sessionId).add(correlationId).add(invocationId);
            if (!log.core.epochs.refuses(sessionId, correlationId)) {
                log.core.invocationQueries.cancel(sessionId, correlationId, invocationId);
            }
        }
    }

    /** Lists the clients that hold calls back, from a cursor on. */
    public record ListHeldCalls(long sessionId, long correlationId, long cursor)
            implements IngressMessage {
        @Override
        public void apply(final long timestampNs, final LogEntries log) {
            log.begin(69, timestampNs).add(sessionId).add(correlationId).add(cursor);
            log.core.bookingQueries.listHeld(sessionId, correlationId, cursor);
        }
    }

    /** Lists open invocations from a cursor on. */
    public record ListInvocations(long sessionId, long correlationId, long cursor)
            implements IngressMessage {
        @Override
        public void apply(final long timestampNs, final LogEntries log) {
            log.begin(50, timestampNs).add(sessionId).add(correlationId).add(cursor);
            log.core.invocationQueries.list(sessionId, correlationId, cursor);
        }
    }

    /**
     * Ends every id and token of the cell epoch in force.
     *
     * @param cellEpoch 1 to 127; 0: the next that was surely never used.
     * @param settleNs no worker is let in for so long; 0, or 1 ms to 24 h.
     * @param ignoreShown whether it may be at or below what peers have shown.
     */
    public record RaiseCellEpoch(
            long sessionId, long correlationId, long cellEpoch, long settleNs, boolean ignoreShown)
            implements IngressMessage {
        @Override
        public void apply(final long timestampNs, final LogEntries log) {
            final StateDigest digest = log.begin(51, timestampNs);
            digest.add(sessionId).add(correlationId).add(cellEpoch).add(settleNs).add(ignoreShown);
            log.core.epochs.raise(sessionId, correlationId, cellEpoch, settleNs, ignoreShown);
        }
    }

    /** Asks for the cell epoch and what speaks against it. */
    public record DescribeCellEpoch(long sessionId, long correlationId) implements IngressMessage {
        @Override
        public void apply(final long timestampNs, final LogEntries log) {
            log.begin(52, timestampNs).add(sessionId).add(correlationId);
            log.core.epochs.describe(sessionId, correlationId, RejectReason.NONE);
        }
    }

    static void add(final StateDigest digest, final FunctionSettings s) {
        if (s == null) {
            digest.add(-1L);
            return;
        }
        digest.add(s.tenant())
                .add(s.name())
                .add(s.kind() == null ? -1 : s.kind().value())
                .add(s.code());
        digest.add(s.timeoutNs()).add(s.keepAliveNs()).add(s.expectedStartUpNs());
        digest.add(s.memoryMb()).add(s.reservedConcurrency()).add(s.maxQueued());
        digest.add(s.provisionedConcurrency()).add(s.scaleUpSize()).add(s.labels());
    }
}
