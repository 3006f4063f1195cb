package io.berth.placement.view;

import io.berth.placement.FunctionService;
import io.berth.placement.LogEntries;
import io.berth.placement.PlacementCore;
import io.berth.placement.ProvisionedConcurrency;
import io.berth.placement.WorkerSessions;
import io.berth.placement.state.ClusterTable;
import io.berth.placement.state.FunctionTable;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.SandboxTable;
import io.berth.placement.state.TenantTable;
import io.berth.placement.state.WorkerTable;
import io.berth.schemas.protocol.WorkerState;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntPredicate;

/** Copies worker and function data out of the state for the node. Use only between log entries. */
public final class ClusterDirectory {
    private static final int MAX_DEPARTURES = 1_024;

    private final LogEntries entries;
    private final PlacementState state;
    private final WorkerSessions workerSessions;
    private final FunctionService functionService;
    private final ProvisionedConcurrency provisioned;

    /** When workers died or left. This is not replicated state. */
    private final Map<String, Long> departures = new TreeMap<>();

    /** The names in {@link #departures}, oldest first. */
    private final Deque<String> order = new ArrayDeque<>();

    /** A worker's sandboxes, and how many of them are busy. */
    public record Holdings(boolean isDrained, int sandboxes, int busy) {}

    /**
     * A registered worker. The endpoint has the form {@code host:port}.
     *
     * @param runsCode false for a server with the worker library, which gets only seats.
     */
    public record Worker(
            long id, String name, String endpoint, WorkerState state, boolean runsCode) {}

    /**
     * A worker that accepts new sandboxes.
     *
     * @param firstEpoch the registration epoch at which its process first registered.
     * @param labels one bit for each label.
     */
    public record Candidate(long id, long firstEpoch, long labels, int memoryMb, long freeMb) {}

    /**
     * The memory of a function's or version's provisioned sandboxes that have finished starting.
     */
    public record Provisioned(String tenant, String name, long memoryMb) {}

    /** Creates a directory for a simulation, which does not ask for {@link #entries}. */
    public ClusterDirectory(final PlacementCore core) {
        this(core, null);
    }

    ClusterDirectory(final PlacementCore core, final LogEntries entries) {
        this.entries = entries;
        state = core.state;
        workerSessions = core.workerSessions;
        functionService = core.functionService;
        provisioned = core.provisioned;
    }

    /** Returns all workers, including dead ones that have not been removed yet. */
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
                                WorkerState.get((short) table.get(worker, WorkerTable.STATE)),
                                table.get(worker, WorkerTable.MEMORY_MB) > 0));
            }
        }
        return workers;
    }

    void onWorkerLost(final int worker) {
        if (state.workers.get(worker, WorkerTable.MEMORY_MB) > 0) {
            final String name = state.workers.get(worker, WorkerTable.NAME);
            if (departures.containsKey(name)) {
                order.remove(name);
            }
            order.addLast(name);
            departures.put(name, timestampNs() / 1_000_000);
            if (departures.size() > MAX_DEPARTURES) {
                departures.remove(order.removeFirst());
            }
        }
    }

    /**
     * Returns when each worker that ran code last died or left, in milliseconds since 1970. It may
     * have returned since. A snapshot does not hold these times.
     */
    public Map<String, Long> departures() {
        return new TreeMap<>(departures);
    }

    /** Returns the {@link #departures} of the workers that the state no longer has. */
    public Map<String, Long> formerWorkers() {
        final Map<String, Long> former = departures();
        workers().forEach(worker -> former.remove(worker.name()));
        return former;
    }

    /** Returns what the worker with this name still holds, or null if it is unknown or dead. */
    public Holdings holdingsOf(final String workerName) {
        final WorkerTable table = state.workers;
        final int worker = state.workersByName.getValue(workerName);
        return worker == WorkerTable.NONE
                        || table.get(worker, WorkerTable.STATE) == WorkerState.DEAD.value()
                ? null
                : new Holdings(
                        table.get(worker, WorkerTable.DRAINING) != 0,
                        table.get(worker, WorkerTable.SANDBOXES),
                        table.get(worker, WorkerTable.BUSY));
    }

    /**
     * Returns whether the worker is gone, or is disconnected with nothing but its grace left (rule
     * 75).
     */
    public boolean isSilent(final long workerId) {
        final int worker = state.findWorker(workerId);
        if (worker == WorkerTable.NONE) {
            return true;
        }
        final int current = state.workers.get(worker, WorkerTable.STATE);
        return current == WorkerState.DEAD.value()
                || current == WorkerState.DISCONNECTED.value()
                        && state.workers.get(worker, WorkerTable.LEASED_UNTIL_NS) <= state.nowNs()
                        && state.cell.get(ClusterTable.SILENCE_UNTIL_NS) <= state.nowNs();
    }

    /** Returns the workers that accept new sandboxes. */
    public List<Candidate> candidates() {
        final WorkerTable table = state.workers;
        final List<Candidate> candidates = new ArrayList<>();
        for (int worker = 0; worker < table.highWater(); worker++) {
            if (table.isLive(worker) && state.isInUse(worker)) {
                final int memoryMb = table.largestMb(worker);
                candidates.add(
                        new Candidate(
                                state.workerId(worker),
                                table.get(worker, WorkerTable.FIRST_EPOCH),
                                table.get(worker, WorkerTable.LABELS),
                                memoryMb,
                                (long) memoryMb - table.get(worker, WorkerTable.USED_MB)));
            }
        }
        return candidates;
    }

    /** Returns the functions and versions that have provisioned sandboxes. */
    public List<Provisioned> provisioned() {
        final FunctionTable table = state.functions;
        final List<Provisioned> all = new ArrayList<>();
        for (int function = 0; function < table.highWater(); function++) {
            final int sandboxes = table.isLive(function) ? provisioned.available(function) : 0;
            if (sandboxes > 0) {
                all.add(
                        new Provisioned(
                                state.tenants.get(
                                        table.get(function, FunctionTable.TENANT),
                                        TenantTable.NAME),
                                table.get(function, FunctionTable.NAME),
                                (long) sandboxes * table.get(function, FunctionTable.MEMORY_MB)));
            }
        }
        return all;
    }

    /** Returns one page of the process functions that were deployed after this timestamp. */
    public RecentCode recentCode(final int from, final long deployedAfterNs) {
        return RecentCode.page(state, from, deployedAfterNs);
    }

    /** Returns the wall-clock timestamp of the last log entry. */
    public long timestampNs() {
        return state.time.timestampNs();
    }

    /** Returns one page of the stored files that the state references. The first page is at 0. */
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

    /** Returns how long a run can outlast contact with its worker: lease plus longest timeout. */
    public long longestRunNs() {
        long longestNs = 0;
        for (int function = 0; function < state.functions.highWater(); function++) {
            if (state.functions.isLive(function)) {
                longestNs =
                        Math.max(
                                longestNs, state.functions.get(function, FunctionTable.TIMEOUT_NS));
            }
        }
        return longestNs + workerSessions.leaseNs();
    }

    public boolean hasTenant(final String tenantName) {
        return state.tenantsByName.getValue(tenantName) != TenantTable.NONE;
    }

    /** The code quota of a tenant; 0 if it has none, or does not exist. */
    public int codeQuotaMb(final String tenantName) {
        final int tenant = state.tenantsByName.getValue(tenantName);
        return tenant == TenantTable.NONE
                ? 0
                : state.tenants.get(tenant, TenantTable.CODE_QUOTA_MB);
    }

    /** Returns the digest of a tenant's document, or an empty string if there is none. */
    public String document(final String tenantName) {
        final int tenant = state.tenantsByName.getValue(tenantName);
        return tenant == TenantTable.NONE ? "" : state.tenants.document(tenant);
    }

    /** Returns the tenant of a sandbox, or an empty string if this worker has no such sandbox. */
    public String tenantOfSandbox(final String workerName, final long sandboxId) {
        final int sandbox = state.sandboxes.find(sandboxId, state.cellEpoch());
        if (sandbox == SandboxTable.NONE
                || !workerName.equals(
                        state.workers.get(
                                state.sandboxes.get(sandbox, SandboxTable.WORKER),
                                WorkerTable.NAME))) {
            return "";
        }
        final int function = state.sandboxes.get(sandbox, SandboxTable.FUNCTION);
        return state.tenants.get(
                state.functions.get(function, FunctionTable.TENANT), TenantTable.NAME);
    }

    /** Returns the cluster epoch, which a restore raises. */
    public int cellEpoch() {
        return state.cellEpoch();
    }

    /** Returns the registration epoch of the most recently registered worker. */
    public long registrationEpoch() {
        return state.cell.get(ClusterTable.REGISTRATION_EPOCH);
    }

    /**
     * Returns the time since a dead or unknown worker could last run a call of the function (rule
     * 67).
     */
    public long sinceStrandedNs(final String tenant, final String name) {
        final int function = functionService.find(tenant, name);
        if (isStranded(function)) {
            return 0;
        }
        final long untilNs =
                Math.max(
                        state.cell.get(ClusterTable.HIDDEN_UNTIL_NS),
                        state.standing.strandedUntilNs(function));
        return untilNs == 0 ? Long.MAX_VALUE : Math.max(0, state.nowNs() - untilNs);
    }

    private boolean isStranded(final int function) {
        return !strandedWorkers(one -> state.functions.baseOf(one) == function).isEmpty();
    }

    /** Returns the dead workers that may still begin runs of a tenant's functions (rule 67). */
    public Set<String> strandedWorkers(final String tenantName) {
        final int tenant = state.tenantsByName.getValue(tenantName);
        return strandedWorkers(
                function -> state.functions.get(function, FunctionTable.TENANT) == tenant);
    }

    /** Returns whether workers that a restore has forgotten may still begin runs (rule 67). */
    public boolean hasHiddenBookings() {
        return state.nowNs() < state.cell.get(ClusterTable.HIDDEN_UNTIL_NS);
    }

    private Set<String> strandedWorkers(final IntPredicate isWanted) {
        final Set<String> names = new TreeSet<>();
        for (int worker = 0; worker < state.workers.highWater(); worker++) {
            final boolean isDead =
                    state.workers.isLive(worker)
                            && state.workers.get(worker, WorkerTable.STATE)
                                    == WorkerState.DEAD.value();
            for (int sandbox = isDead ? state.workerSandboxes.first(worker) : WorkerTable.NONE;
                    sandbox != WorkerTable.NONE;
                    sandbox = state.workerSandboxes.next(sandbox)) {
                if (isWanted.test(state.sandboxes.get(sandbox, SandboxTable.FUNCTION))
                        && state.standing.in(sandbox) > 0) {
                    names.add(state.workers.get(worker, WorkerTable.NAME));
                }
            }
        }
        return names;
    }

    /** Returns how long standing bookings serve without a leader. */
    public long outageNs() {
        return state.cell.get(ClusterTable.OUTAGE_NS);
    }

    /** Returns the payload limit in bytes. */
    public int maxPayloadLength() {
        return state.isInitialised() ? state.settings.maxPayloadLength() : 0;
    }
}
