package io.berth.placement.view;

import io.berth.placement.Leases;
import io.berth.placement.LogEntries;
import io.berth.placement.PlacementCore;
import io.berth.placement.state.CellTable;
import io.berth.placement.state.FunctionTable;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.TenantTable;
import io.berth.placement.state.WorkerTable;
import io.berth.schemas.protocol.WorkerState;
import java.util.ArrayList;
import java.util.List;

/** Copies out of the state what a node needs to ask its workers. Between two entries. */
public final class CellDirectory {
    private final LogEntries entries;
    private final PlacementState state;
    private final Leases leases;

    /**
     * A worker that the log knows.
     *
     * @param endpoint {@code host:port}.
     */
    public record Worker(long id, String name, String endpoint, WorkerState state) {}

    CellDirectory(final PlacementCore core, final LogEntries entries) {
        this.entries = entries;
        state = core.state;
        leases = core.leases;
    }

    /** Also those that are dead, until they are forgotten. */
    public List<Worker> workers() {
        final WorkerTable table = state.workers;
        final List<Worker> workers = new ArrayList<>();
        for (int worker = 0; worker < table.highWater(); worker++) {
            if (table.isLive(worker)) {
                workers.add(
                        new Worker(
                                state.workerId(worker),
                                table.get(worker, WorkerTable.NAME),
                                table.get(worker, WorkerTable.ENDPOINT),
                                WorkerState.get((short) table.get(worker, WorkerTable.STATE))));
            }
        }
        return workers;
    }

    /** A page of the stored files that the state names; the first is at 0. */
    public CodeRoots codeRoots(final int from) {
        return CodeRoots.page(state, from, CodeRoots.ROWS);
    }

    /** Returns one page of a tenant's functions. */
    public FunctionListing functions(final FunctionListing.Query query) {
        return FunctionListing.page(state, query);
    }

    /** Returns how many log entries have been applied, counted as in a status reply. */
    public long entries() {
        return entries.count();
    }

    /** Returns how long a run can go on unheard: a worker's lease and the longest timeout. */
    public long longestRunNs() {
        long longestNs = 0;
        for (int function = 0; function < state.functions.highWater(); function++) {
            if (state.functions.isLive(function)) {
                longestNs =
                        Math.max(
                                longestNs, state.functions.get(function, FunctionTable.TIMEOUT_NS));
            }
        }
        return longestNs + leases.leaseNs();
    }

    /** The code quota of a tenant; 0 if it has none, or does not exist. */
    public int codeQuotaMb(final String tenantName) {
        final int tenant = state.tenantsByName.getValue(tenantName);
        return tenant == TenantTable.NONE
                ? 0
                : state.tenants.get(tenant, TenantTable.CODE_QUOTA_MB);
    }

    /** Raised by a restore. */
    public int cellEpoch() {
        return state.cellEpoch();
    }

    /** Of the worker that has registered last. */
    public long registrationEpoch() {
        return state.cell.get(CellTable.REGISTRATION_EPOCH);
    }
}
