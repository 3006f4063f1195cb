package io.berth.placement.state;

import static io.berth.placement.state.RecordTable.NONE;
import static io.berth.placement.state.RecordTable.NO_SESSION;

import io.berth.schemas.protocol.WorkerState;

/** Rebuilds the derived indexes and counts after a snapshot is loaded. */
final class IndexRebuilder {
    private IndexRebuilder() {}

    /** Rebuilds all derived state. Returns false if the records are inconsistent. */
    static boolean rebuild(final PlacementState state) {
        if (!areLabelsKnown(state)
                || !state.versions.rebuild()
                || !state.partitions.rebuild()
                || !state.seats.rebuild()
                || !state.lending.rebuild()
                || !state.pools.rebuild()) {
            return false;
        }
        rebuildNames(state);
        rebuildClients(state);
        state.openBookings.rebuild();
        return rebuildWorkers(state)
                && rebuildSandboxes(state)
                && rebuildActiveFunctions(state)
                && rebuildTenantMemory(state)
                && areHistogramsOwned(state)
                && rebuildWaiters(state);
    }

    private static boolean rebuildActiveFunctions(final PlacementState state) {
        final FunctionTable functions = state.functions;
        for (int i = 0; i < functions.highWater(); i++) {
            if (functions.isLive(i) && functions.get(i, FunctionTable.IN_FLIGHT) > 0) {
                if (!state.tenants.isLive(functions.get(i, FunctionTable.TENANT))) {
                    return false;
                }
                state.cpu.functionActive(functions.get(i, FunctionTable.TENANT), 1);
            }
        }
        state.standing.rebuild();
        return true;
    }

    private static boolean rebuildTenantMemory(final PlacementState state) {
        final SandboxTable sandboxes = state.sandboxes;
        for (int i = 0; i < sandboxes.highWater(); i++) {
            if (sandboxes.isLive(i)) {
                if (!state.tenants.isLive(state.tenantOfSandbox(i))) {
                    return false;
                }
                state.tenantMemory.count(
                        state.tenantOfSandbox(i),
                        sandboxes.get(i, SandboxTable.STATE),
                        sandboxes.get(i, SandboxTable.MEMORY_MB));
            }
        }
        for (int i = 0; i < state.tenants.highWater(); i++) {
            if (state.tenants.isLive(i)) {
                state.tenantMemory.recount(i);
            }
        }
        return true;
    }

    private static boolean areHistogramsOwned(final PlacementState state) {
        for (int i = 0; i < state.histograms.highWater(); i++) {
            if (state.histograms.isLive(i)) {
                final int function = state.histograms.get(i, HistogramTable.FUNCTION);
                if (!state.functions.isLive(function)
                        || state.functions.get(function, FunctionTable.HISTOGRAM) != i) {
                    return false;
                }
            }
        }
        return true;
    }

    private static boolean areLabelsKnown(final PlacementState state) {
        boolean areKnown = true;
        for (int i = 0; i < state.functions.highWater(); i++) {
            areKnown &=
                    !state.functions.isLive(i)
                            || state.labels.areKnown(state.functions.get(i, FunctionTable.LABELS));
        }
        for (int i = 0; i < state.workers.highWater(); i++) {
            areKnown &=
                    !state.workers.isLive(i)
                            || state.labels.areKnown(state.workers.get(i, WorkerTable.LABELS));
        }
        for (int i = 0; i < state.tenants.highWater(); i++) {
            areKnown &=
                    !state.tenants.isLive(i)
                            || state.labels.areKnown(state.tenants.get(i, TenantTable.LABELS));
        }
        return areKnown;
    }

    private static void rebuildNames(final PlacementState state) {
        for (int i = 0; i < state.tenants.highWater(); i++) {
            if (state.tenants.isLive(i)) {
                state.tenantsByName.put(state.tenants.get(i, TenantTable.NAME), i);
            }
        }
        final FunctionTable functions = state.functions;
        for (int i = 0; i < functions.highWater(); i++) {
            if (functions.isLive(i)
                    && functions.get(i, FunctionTable.DELETED) == 0
                    && !functions.isPartition(i)) {
                state.functionOrder.add(
                        functions.get(i, FunctionTable.TENANT),
                        functions.get(i, FunctionTable.NAME),
                        i);
                state.functionsByName.put(
                        PlacementState.functionKey(
                                functions.get(i, FunctionTable.TENANT),
                                functions.get(i, FunctionTable.NAME)),
                        i);
            }
        }
    }

    private static void rebuildClients(final PlacementState state) {
        final ClientTable clients = state.clients;
        for (int i = 0; i < clients.highWater(); i++) {
            if (clients.isLive(i)) {
                state.clientsByNonce.put(
                        PlacementState.nonceKey(
                                clients.get(i, ClientTable.NONCE_HIGH),
                                clients.get(i, ClientTable.NONCE_LOW)),
                        i);
                if (clients.get(i, ClientTable.SESSION_ID) != NO_SESSION) {
                    state.peers.put(
                            clients.get(i, ClientTable.SESSION_ID),
                            ((long) i << 1) | PlacementState.CLIENT);
                }
            }
        }
    }

    private static boolean rebuildWorkers(final PlacementState state) {
        final WorkerTable workers = state.workers;
        int active = 0;
        for (int i = 0; i < workers.highWater(); i++) {
            active += workers.isLive(i) && workers.get(i, WorkerTable.CANDIDATE) != NONE ? 1 : 0;
        }
        for (int i = 0; i < workers.highWater(); i++) {
            if (workers.isLive(i)) {
                countDeadlines(state, i);
                state.fleet.workerChanged(
                        WorkerState.NONE.value(), workers.get(i, WorkerTable.STATE));
                if (SweepKind.isRecount(workers.get(i, WorkerTable.SWEEP))) {
                    state.fleet.recountsChanged(1);
                }
                state.indexLabels(i);
                if (workers.get(i, WorkerTable.RELEASE_AT_ONCE) == 0) {
                    state.workersByName.put(workers.get(i, WorkerTable.NAME), i);
                }
                if (workers.get(i, WorkerTable.SESSION_ID) != NO_SESSION) {
                    state.peers.put(
                            workers.get(i, WorkerTable.SESSION_ID),
                            ((long) i << 1) | PlacementState.WORKER);
                }
                if (workers.get(i, WorkerTable.CANDIDATE) != NONE
                        && !state.candidates.restore(i, active)) {
                    return false;
                }
            }
        }
        return true;
    }

    private static void countDeadlines(final PlacementState state, final int worker) {
        if (state.deadlines.isSet(DeadlineQueue.RESEND, worker)) {
            state.fleet.unconfirmedChanged(1);
        }
        if (state.deadlines.isSet(DeadlineQueue.SUSPECT, worker)) {
            state.fleet.suspectsChanged(1);
        }
    }

    private static boolean rebuildSandboxes(final PlacementState state) {
        final SandboxTable sandboxes = state.sandboxes;
        for (int i = 0; i < sandboxes.highWater(); i++) {
            if (sandboxes.isLive(i)) {
                final int worker = sandboxes.get(i, SandboxTable.WORKER);
                if (!state.workers.isLive(worker)
                        || !state.functions.isLive(sandboxes.get(i, SandboxTable.FUNCTION))) {
                    return false;
                }
                if (!restoreRecent(state, worker, i)) {
                    return false;
                }
                state.fleet.sandboxAdded(
                        sandboxes.get(i, SandboxTable.FUNCTION),
                        worker,
                        state.workers.get(worker, WorkerTable.ZONE),
                        sandboxes.get(i, SandboxTable.STATE));
            }
        }
        return areRecentsWhole(state.workers);
    }

    private static boolean areRecentsWhole(final WorkerTable workers) {
        boolean areWhole = true;
        for (int i = 0; i < workers.highWater(); i++) {
            for (int place = 0;
                    workers.isLive(i) && place < workers.get(i, WorkerTable.RECENTS);
                    place++) {
                areWhole &= workers.get(i, WorkerTable.RECENT[place]) != NONE;
            }
        }
        return areWhole;
    }

    private static boolean restoreRecent(
            final PlacementState state, final int worker, final int sandbox) {
        final int place = state.sandboxes.get(sandbox, SandboxTable.RECENT_PLACE);
        if (place == 0) {
            return true;
        }
        if (place > WorkerTable.MAX_RECENT
                || state.workers.get(worker, WorkerTable.RECENT[place - 1]) != NONE) {
            return false;
        }
        state.workers.set(worker, WorkerTable.RECENT[place - 1], sandbox);
        state.workers.add(worker, WorkerTable.RECENTS, 1);
        return true;
    }

    private static boolean rebuildWaiters(final PlacementState state) {
        final FunctionTable functions = state.functions;
        for (int i = 0; i < functions.highWater(); i++) {
            if (functions.isLive(i)
                    && functions.get(i, FunctionTable.WAITS) != FunctionTable.NOTHING) {
                if (!state.tenants.isLive(functions.get(i, FunctionTable.TENANT))) {
                    return false;
                }
                if (functions.get(i, FunctionTable.WAITS) == FunctionTable.CAPACITY) {
                    state.capacityWaiters.restore(i);
                } else {
                    state.runnable.restore(i);
                }
            }
        }
        final TenantTable tenants = state.tenants;
        final long roomStamp = state.cell.get(ClusterTable.CAPACITY_STAMP);
        for (int i = 0; i < tenants.highWater(); i++) {
            if (tenants.isLive(i) && tenants.get(i, TenantTable.CAPACITY_WAITERS) > 0) {
                if (tenants.get(i, TenantTable.SKIPPED_AT) == roomStamp) {
                    state.tenantQueue.setAside(i);
                } else {
                    state.tenantQueue.add(i);
                }
            }
        }
        return true;
    }
}
