package io.berth.placement;

import static io.berth.placement.state.RecordTable.NONE;

import io.berth.migration.LevelRule;
import io.berth.placement.state.LabelNames;
import io.berth.placement.state.Limits;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.SandboxTable;
import io.berth.placement.state.SweepKind;
import io.berth.placement.state.TenantTable;
import io.berth.placement.state.WorkerTable;
import io.berth.schemas.protocol.RejectReason;
import io.berth.wire.MicroVms;

/** Keeps the code of a tenant that requires micro-VMs out of all other sandboxes (rule 69). */
public final class TenantIsolation {
    private final PlacementCore core;
    private final PlacementState state;

    TenantIsolation(final PlacementCore core) {
        this.core = core;
        this.state = core.state;
    }

    /** Sets or lifts the requirement, and returns NONE or the reason why nothing has changed. */
    public RejectReason set(final String name, final boolean requiresMicroVms) {
        final String labels = requiresMicroVms ? MicroVms.LABEL : "";
        if (!state.isInitialised()) {
            return RejectReason.NOT_INITIALISED;
        }
        if (!state.level.has(LevelRule.MICRO_VMS)) {
            return RejectReason.UNSUPPORTED_VERSION;
        }
        if (!Limits.isName(name, Limits.MAX_NAME_BYTES)) {
            return RejectReason.INVALID_ARGUMENT;
        }
        if (!state.labels.hasRoomFor(labels)) {
            return RejectReason.TOO_MANY_LABELS;
        }
        final int tenant = core.functionService.tenantOrNew(name);
        if (tenant == NONE) {
            return RejectReason.TOO_MANY_TENANTS;
        }
        if (state.tenants.requiresMicroVms(tenant) != requiresMicroVms) {
            state.tenants.set(tenant, TenantTable.LABELS, state.labels.bits(labels));
            core.workerSessions.requiredLabelsChanged(SweepKind.STOP_STALE);
        }
        return RejectReason.NONE;
    }

    /** Returns whether the sandbox is weaker than its tenant requires. */
    boolean forbids(final int sandbox) {
        final long required =
                state.tenantLabels(state.sandboxes.get(sandbox, SandboxTable.FUNCTION));
        final int worker = state.sandboxes.get(sandbox, SandboxTable.WORKER);
        return (required & ~state.workers.get(worker, WorkerTable.LABELS)) != 0;
    }

    /** Returns the {@code limitCurrent} of NO_LABELLED_WORKER. */
    int detail(final int function) {
        final long required = state.tenantLabels(function);
        if (required == 0) {
            return 0;
        }
        return required == LabelNames.ALL ? MicroVms.IN_PROCESS : MicroVms.REQUIRED;
    }
}
