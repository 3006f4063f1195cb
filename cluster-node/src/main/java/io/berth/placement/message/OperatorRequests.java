package io.berth.placement.message;

import io.berth.migration.LevelRule;
import io.berth.placement.LogEntries;
import io.berth.placement.PlacementCommands.FunctionSettings;
import io.berth.placement.message.OperatorMessages.StatusReply;
import io.berth.placement.state.ClusterSettings;
import io.berth.placement.state.PolicySettings;
import io.berth.placement.state.SettingsColumns;
import io.berth.placement.state.StateDigest;
import io.berth.schemas.protocol.BookingMode;
import io.berth.schemas.protocol.HandoverStep;
import io.berth.schemas.protocol.RejectReason;

/** Messages from operators to the state machine. */
public final class OperatorRequests {
    private OperatorRequests() {}

    /** Gives the cluster its initial settings. */
    public record InitialiseCell(long sessionId, long correlationId, ClusterSettings settings)
            implements IngressMessage {
        @Override
        public void apply(final long timestampNs, final LogEntries log) {
            log.begin(5, timestampNs).add(sessionId).add(correlationId);
            SettingsColumns.add(log.digest, settings);
            log.core.operators.initialise(sessionId, correlationId, settings);
        }
    }

    /** Creates or updates a function. */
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

    /** Takes one step of a handover (rule 64). */
    public record Handover(
            long sessionId,
            long correlationId,
            String tenant,
            String name,
            HandoverStep step,
            int sandboxes)
            implements IngressMessage {
        @Override
        public void apply(final long timestampNs, final LogEntries log) {
            log.begin(140, timestampNs).add(sessionId).add(correlationId).add(tenant).add(name);
            log.digest.add(step.value()).add(sandboxes);
            if (!log.core.epochs.refuses(sessionId, correlationId)) {
                log.core.handovers.apply(this);
            }
        }
    }

    /** Sets how many concurrent calls each sandbox of a function accepts (rule 52). */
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

    /** Sets a tenant's limits. A quota of 0 means unlimited; a negative one means unchanged. */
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
            if (log.core.state.level.has(LevelRule.FAIR_SHARES)) {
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

    /** Asks for the cluster's status counters. */
    public record QueryStatus(long sessionId, long correlationId) implements IngressMessage {
        @Override
        public void apply(final long timestampNs, final LogEntries log) {
            log.begin(12, timestampNs).add(sessionId).add(correlationId);
            final StatusReply answer = new StatusReply();
            answer.status = log.core.operators.status(log.count() - 1, log.digestBefore());
            answer.preface = log.core.invocationQueries.bookingsOfCell();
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

    /** Replaces the placement policy, which every node applies from this log entry on. */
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

    /** Sets the maximum payload length that the cluster accepts, in bytes. */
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

    /** Sets how long standing bookings serve without a leader (rule 67). */
    public record SetOutage(long sessionId, long correlationId, long outageNs)
            implements IngressMessage {
        @Override
        public void apply(final long timestampNs, final LogEntries log) {
            log.begin(282, timestampNs).add(sessionId).add(correlationId).add(outageNs);
            if (!log.core.epochs.refuses(sessionId, correlationId)) {
                log.core.operators.answer(
                        sessionId, correlationId, 0, 0, log.core.outages.set(outageNs));
            }
        }
    }

    /** Sets whether a tenant's code runs only in micro-VMs (rule 69). */
    public record SetIsolation(
            long sessionId, long correlationId, String tenant, boolean requiresMicroVms)
            implements IngressMessage {
        @Override
        public void apply(final long timestampNs, final LogEntries log) {
            final StateDigest digest = log.begin(283, timestampNs);
            digest.add(sessionId).add(correlationId).add(tenant).add(requiresMicroVms ? 1 : 0);
            if (!log.core.epochs.refuses(sessionId, correlationId)) {
                log.core.operators.answer(
                        sessionId,
                        correlationId,
                        0,
                        0,
                        log.core.functionService.requireMicroVms(tenant, requiresMicroVms));
            }
        }
    }

    /** Sets the lease duration of workers that support bookings (rule 51). */
    public record SetLease(long sessionId, long correlationId, long leaseNs)
            implements IngressMessage {
        @Override
        public void apply(final long timestampNs, final LogEntries log) {
            log.begin(67, timestampNs).add(sessionId).add(correlationId).add(leaseNs);
            if (!log.core.epochs.refuses(sessionId, correlationId)) {
                final RejectReason reason = log.core.workerSessions.setLease(leaseNs);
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

    /** Drains a worker. Calls still running after {@code deadlineNs} stop; 0 means no limit. */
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

    /** Frees the slots of a worker whose machine is gone. Rejected while it is connected. */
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
     * Drains every current and future worker of the zone until the zone is restored.
     *
     * @param deadlineNs time after which running calls are stopped, or 0 for no limit.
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

    /** Cancels an open invocation as its client would. */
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

    /** Lists the clients that have calls waiting for bookings, starting at a cursor. */
    public record ListHeldCalls(long sessionId, long correlationId, long cursor)
            implements IngressMessage {
        @Override
        public void apply(final long timestampNs, final LogEntries log) {
            log.begin(69, timestampNs).add(sessionId).add(correlationId).add(cursor);
            log.core.invocationQueries.listHeld(sessionId, correlationId, cursor);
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
     * Raises the cluster epoch, which invalidates all current IDs and tokens.
     *
     * @param cellEpoch 1 to 127, or 0 for the next epoch that is certainly unused.
     * @param settleNs time during which workers cannot register: 0, or 1 ms to 24 h.
     * @param ignoreShown whether to allow an epoch at or below one that a peer has reported.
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

    /** Asks for the cluster epoch and any evidence of state regression. */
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
