package io.berth.placement.view;

import static io.berth.placement.state.RecordTable.NONE;

import io.berth.placement.PlacementCore;
import io.berth.placement.state.ClientTable;
import io.berth.placement.state.ClusterTable;
import io.berth.placement.state.FunctionTable;
import io.berth.placement.state.InvocationTable;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.RequestSlotTable;
import io.berth.placement.state.SandboxTable;
import io.berth.placement.state.Slots;
import io.berth.placement.state.TenantTable;
import io.berth.placement.state.WorkerTable;
import io.berth.schemas.protocol.InvocationState;
import io.berth.schemas.protocol.SandboxState;
import io.berth.schemas.protocol.WorkerState;

/** Walks the tables on behalf of visitors. */
public final class StateWalk {
    private StateWalk() {}

    public static void heldSlots(final PlacementState state, final HeldSlotVisitor visitor) {
        final SandboxTable sandboxes = state.sandboxes;
        for (int i = 0; i < sandboxes.highWater(); i++) {
            final int first = sandboxes.isLive(i) ? state.slots.first(i) : NONE;
            for (int slot = first; slot != NONE; slot = state.slots.next(slot)) {
                final int worker = sandboxes.get(i, SandboxTable.WORKER);
                final int invocation = state.slots.holder(slot);
                visitor.onHeldSlot(
                        state.workerId(worker),
                        state.workers.get(worker, WorkerTable.INCARNATION),
                        state.sandboxId(i),
                        Slots.numberOf(slot),
                        state.slots.token(slot),
                        invocation == NONE ? 0 : state.invocationId(invocation),
                        state.functionId(sandboxes.get(i, SandboxTable.FUNCTION)),
                        SandboxState.get((short) sandboxes.get(i, SandboxTable.STATE)),
                        state.slots.isStanding(slot));
            }
        }
    }

    public static void invocations(final PlacementState state, final InvocationVisitor visitor) {
        final InvocationTable table = state.invocations;
        for (int i = 0; i < table.highWater(); i++) {
            if (table.isLive(i)) {
                final int client = table.get(i, InvocationTable.CLIENT);
                final boolean isOwned = client != NONE && !table.isTicket(i);
                visitor.onInvocation(
                        state.invocationId(i),
                        InvocationState.get((short) table.get(i, InvocationTable.STATE)),
                        state.functionId(table.get(i, InvocationTable.FUNCTION)),
                        isOwned ? state.clientId(client) : 0,
                        isOwned
                                ? table.get(i, InvocationTable.REQUEST_SLOT)
                                        - state.clients.get(client, ClientTable.SLOT_BASE)
                                : NONE,
                        isOwned
                                ? state.requestSlots.get(
                                        table.get(i, InvocationTable.REQUEST_SLOT),
                                        RequestSlotTable.SEQUENCE)
                                : 0,
                        table.get(i, InvocationTable.TOKEN),
                        table.get(i, InvocationTable.DEADLINE_AT_NS));
            }
        }
    }

    public static void sandboxes(final PlacementState state, final SandboxVisitor visitor) {
        final SandboxTable table = state.sandboxes;
        for (int i = 0; i < table.highWater(); i++) {
            if (table.isLive(i)) {
                final int pooled = table.get(i, SandboxTable.POOLED);
                visitor.onSandbox(
                        state.sandboxId(i),
                        state.functionId(table.get(i, SandboxTable.FUNCTION)),
                        table.get(i, SandboxTable.FUNCTION_VERSION),
                        state.workerId(table.get(i, SandboxTable.WORKER)),
                        table.get(i, SandboxTable.MEMORY_MB),
                        SandboxState.get((short) table.get(i, SandboxTable.STATE)),
                        (pooled == SandboxTable.IN_POOL || pooled == SandboxTable.HAS_ROOM)
                                && state.isActive(table.get(i, SandboxTable.WORKER)),
                        table.get(i, SandboxTable.RETIRING) == 1);
            }
        }
    }

    public static void tenants(final PlacementCore core, final TenantVisitor visitor) {
        final TenantTable table = core.state.tenants;
        for (int i = 0; i < table.highWater(); i++) {
            if (table.isLive(i)) {
                visitor.onTenant(
                        i,
                        table.get(i, TenantTable.NAME),
                        table.get(i, TenantTable.WEIGHT),
                        table.get(i, TenantTable.SERVED_MB),
                        table.get(i, TenantTable.CAPACITY_WAITERS) > 0,
                        core.state.cell.get(ClusterTable.ROUND),
                        core.state.isInitialised() ? core.roundRobin.deficitMb(i) : 0,
                        table.get(i, TenantTable.QUEUED),
                        table.get(i, TenantTable.IN_FLIGHT));
            }
        }
    }

    public static void workers(final PlacementState state, final WorkerVisitor visitor) {
        final WorkerTable table = state.workers;
        for (int i = 0; i < table.highWater(); i++) {
            if (table.isLive(i)) {
                visitor.onWorker(
                        state.workerId(i),
                        table.get(i, WorkerTable.INCARNATION),
                        table.get(i, WorkerTable.NAME),
                        table.get(i, WorkerTable.ZONE),
                        WorkerState.get((short) table.get(i, WorkerTable.STATE)),
                        table.get(i, WorkerTable.MEMORY_MB),
                        table.get(i, WorkerTable.USED_MB),
                        table.get(i, WorkerTable.MAX_SANDBOXES),
                        table.get(i, WorkerTable.SANDBOXES));
            }
        }
    }

    public static void load(final PlacementState state, final LoadVisitor visitor) {
        final WorkerTable workers = state.workers;
        for (int i = 0; i < workers.highWater(); i++) {
            if (workers.isLive(i)) {
                visitor.onWorker(
                        state.workerId(i),
                        workers.get(i, WorkerTable.AVAILABLE_CPU),
                        workers.get(i, WorkerTable.FAULTY) == 1,
                        workers.get(i, WorkerTable.CHARGED_DEMAND),
                        workers.get(i, WorkerTable.BOOKED_DEMAND),
                        workers.get(i, WorkerTable.START_DEMAND));
            }
        }
        final FunctionTable functions = state.functions;
        for (int i = 0; i < functions.highWater(); i++) {
            if (functions.isLive(i) && functions.get(i, FunctionTable.CPU_WAIT_SINCE_NS) != 0) {
                visitor.onCpuWait(
                        state.functionId(i),
                        functions.get(i, FunctionTable.CPU_WAIT_SINCE_NS),
                        functions.get(i, FunctionTable.HELD_FOR_CPU) == 1);
            }
        }
    }
}
