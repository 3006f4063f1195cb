package io.berth.placement.state;

import static io.berth.placement.state.RecordTable.NONE;

import io.berth.migration.LevelRule;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.schemas.protocol.WorkerState;
import io.berth.wire.ServerLimits;
import io.berth.wire.SplitMix;
import java.util.ArrayList;
import java.util.List;
import org.agrona.collections.Long2LongHashMap;

/** The state machine's entire state: tables, lists, deadlines, time and derived indexes. */
public final class PlacementState {
    /** Index of the only record in {@link #cell}. */
    public static final int CELL = 0;

    /** Peer kinds, stored in the lowest bit of the values of {@link #peers}. */
    public static final int CLIENT = 0;

    public static final int WORKER = 1;

    public static final int PRIORITIES = 3;

    public final ClusterTable cell = new ClusterTable();
    public final TenantTable tenants = new TenantTable();
    public final FunctionTable functions = new FunctionTable();
    public final WorkerTable workers = new WorkerTable();
    public final SandboxTable sandboxes = new SandboxTable();
    public final Slots slots = sandboxes.slots;
    public final ClientTable clients = new ClientTable();
    public final RequestSlotTable requestSlots = new RequestSlotTable();
    public final InvocationTable invocations = new InvocationTable();
    public final CommandTable commands = new CommandTable();
    public final HistogramTable histograms = new HistogramTable();
    public final DeploymentTable deployments = new DeploymentTable();
    public final AliasTable aliases = new AliasTable();

    public final ServerTable servers = new ServerTable();
    public final BorrowerTable borrowers = new BorrowerTable();
    public final LoanTable loans = new LoanTable();
    public final TeamTable teams = new TeamTable();

    /** Tables that are empty and excluded from digests before {@link LevelRule#VERSIONS}. */
    final List<RecordTable> secondTables = List.of(deployments, aliases);

    /** Those tables, and the ones that later feature levels have added. */
    public final List<RecordTable> laterTables =
            List.of(deployments, aliases, servers, borrowers, loans, teams);

    /** Tables whose records are allocated and freed, in digest and snapshot order. */
    public final List<RecordTable> tables =
            List.of(
                    tenants,
                    functions,
                    workers,
                    sandboxes,
                    clients,
                    invocations,
                    commands,
                    histograms);

    /** Every table that a snapshot holds. */
    final List<RecordTable> savedTables = allTables();

    public final IndexList[] queues = {
        queue(FunctionTable.QUEUE_HEAD_0, FunctionTable.QUEUE_TAIL_0),
        queue(FunctionTable.QUEUE_HEAD_1, FunctionTable.QUEUE_TAIL_1),
        queue(FunctionTable.QUEUE_HEAD_2, FunctionTable.QUEUE_TAIL_2)
    };
    public final IndexList pool =
            ofFunctionSandboxes(FunctionTable.POOL_HEAD, FunctionTable.POOL_TAIL);
    public final IndexList leaving =
            ofFunctionSandboxes(FunctionTable.LEAVING_HEAD, FunctionTable.LEAVING_TAIL);
    public final IndexList busy =
            ofFunctionSandboxes(FunctionTable.BUSY_HEAD, FunctionTable.BUSY_TAIL);
    public final IndexList tenantWork =
            ofCell(
                    ClusterTable.TENANT_WORK_HEAD,
                    ClusterTable.TENANT_WORK_TAIL,
                    tenants,
                    TenantTable.WORK_PREVIOUS,
                    TenantTable.WORK_NEXT);
    public final IndexList provisionWork =
            ofCell(
                    ClusterTable.PROVISION_HEAD,
                    ClusterTable.PROVISION_TAIL,
                    functions,
                    FunctionTable.PROVISION_PREVIOUS,
                    FunctionTable.PROVISION_NEXT);
    public final IndexList provisionWaiters =
            ofCell(
                    ClusterTable.PROVISION_WAIT_HEAD,
                    ClusterTable.PROVISION_WAIT_TAIL,
                    functions,
                    FunctionTable.PROVISION_PREVIOUS,
                    FunctionTable.PROVISION_NEXT);
    public final RunnableFunctions runnable = new RunnableFunctions(this);
    public final CapacityWaiters capacityWaiters = new CapacityWaiters(this);
    public final TenantQueue tenantQueue = new TenantQueue(this);
    public final TenantMemory tenantMemory = new TenantMemory(tenants);

    /** For each tenant with a memory quota, its functions that have idle sandboxes. */
    public final IndexList idleFunctions =
            new IndexList(
                    tenants,
                    TenantTable.IDLE_HEAD,
                    TenantTable.IDLE_TAIL,
                    functions,
                    FunctionTable.IDLE_PREVIOUS,
                    FunctionTable.IDLE_NEXT);

    public final StandingSlots standing = new StandingSlots(this);
    public final OpenBookings openBookings = new OpenBookings(this);
    public final VersionIndex versions = new VersionIndex(this);
    public final PartitionIndex partitions = new PartitionIndex(this);
    public final PartitionGates gates = new PartitionGates(this);
    public final Seats seats = new Seats(this);
    public final BorrowerIndex lending = new BorrowerIndex(this);
    public final PoolIndex pools = new PoolIndex(this);
    public final IndexList workerSandboxes =
            new IndexList(
                    workers,
                    WorkerTable.SANDBOX_HEAD,
                    WorkerTable.SANDBOX_TAIL,
                    sandboxes,
                    SandboxTable.WORKER_PREVIOUS,
                    SandboxTable.WORKER_NEXT);
    public final IdleOrder idleOrder = new IdleOrder(workers, sandboxes);
    public final IndexList workerCommands =
            new IndexList(
                    workers,
                    WorkerTable.COMMAND_HEAD,
                    WorkerTable.COMMAND_TAIL,
                    commands,
                    CommandTable.LIST_PREVIOUS,
                    CommandTable.LIST_NEXT);
    public final IndexList workerSweeps =
            ofCell(
                    ClusterTable.SWEEP_HEAD,
                    ClusterTable.SWEEP_TAIL,
                    workers,
                    WorkerTable.SWEEP_PREVIOUS,
                    WorkerTable.SWEEP_NEXT);
    public final IndexList clientSweeps =
            ofCell(
                    ClusterTable.CLIENT_SWEEP_HEAD,
                    ClusterTable.CLIENT_SWEEP_TAIL,
                    clients,
                    ClientTable.SWEEP_PREVIOUS,
                    ClientTable.SWEEP_NEXT);

    public final ClusterTime time = new ClusterTime(cell);
    public final SplitMix64 random = new SplitMix64(cell);
    public final DeadlineQueue deadlines =
            new DeadlineQueue(
                    new DeadlineHeap(
                            invocations,
                            InvocationTable.DEADLINE_NS,
                            InvocationTable.DEADLINE_PLACE),
                    new DeadlineHeap(
                            sandboxes, SandboxTable.DEADLINE_NS, SandboxTable.DEADLINE_PLACE),
                    new DeadlineHeap(
                            functions, FunctionTable.DEADLINE_NS, FunctionTable.DEADLINE_PLACE),
                    new DeadlineHeap(workers, WorkerTable.DEADLINE_NS, WorkerTable.DEADLINE_PLACE),
                    new DeadlineHeap(
                            workers,
                            WorkerTable.RESEND_DEADLINE_NS,
                            WorkerTable.RESEND_DEADLINE_PLACE),
                    new DeadlineHeap(clients, ClientTable.DEADLINE_NS, ClientTable.DEADLINE_PLACE),
                    new DeadlineHeap(
                            workers,
                            WorkerTable.SUSPECT_DEADLINE_NS,
                            WorkerTable.SUSPECT_DEADLINE_PLACE),
                    new DeadlineHeap(
                            workers,
                            WorkerTable.DRAIN_DEADLINE_NS,
                            WorkerTable.DRAIN_DEADLINE_PLACE));
    public final SlotBlocks slotBlocks = new SlotBlocks();
    public final FleetCpu cpu = new FleetCpu(workers, tenants);
    public final FeatureLevel level = new FeatureLevel();
    public final Candidates candidates = new Candidates(workers, cpu, level);
    public final FleetCounts fleet = new FleetCounts();

    /** Maps a session ID to {@code index << 1 | peer kind}. */
    public final Long2LongHashMap peers = new Long2LongHashMap(NONE);

    public final Long2LongHashMap clientsByNonce = new Long2LongHashMap(NONE);
    public final NameIndex tenantsByName = new NameIndex();
    public final NameIndex functionsByName = new NameIndex();
    public final FunctionOrder functionOrder = new FunctionOrder();
    public final NameIndex workersByName = new NameIndex();

    public final LabelNames labels = new LabelNames();

    /** The labels of live workers, whatever their memory. */
    final LabelSets workerLabels = new LabelSets();

    /** The live workers that have preferred labels and do not drain. */
    private final LabelSets attractingLabels = new LabelSets();

    // The last result of soughtLabels, which a search needs again for every worker. Not state.
    private long lastLabels;
    private int lastMemoryMb;
    private long lastSought;

    public ClusterSettings settings;
    public PolicySettings policy;

    private List<RecordTable> allTables() {
        final List<RecordTable> all = new ArrayList<>(tables);
        all.addAll(laterTables);
        all.add(cell);
        all.add(requestSlots);
        return List.copyOf(all);
    }

    private IndexList queue(final IntColumn headColumn, final IntColumn tailColumn) {
        return new IndexList(
                functions,
                headColumn,
                tailColumn,
                invocations,
                InvocationTable.QUEUE_PREVIOUS,
                InvocationTable.QUEUE_NEXT);
    }

    private IndexList ofFunctionSandboxes(final IntColumn headColumn, final IntColumn tailColumn) {
        return new IndexList(
                functions,
                headColumn,
                tailColumn,
                sandboxes,
                SandboxTable.LIST_PREVIOUS,
                SandboxTable.LIST_NEXT);
    }

    private IndexList ofCell(
            final IntColumn headColumn,
            final IntColumn tailColumn,
            final RecordTable items,
            final IntColumn previousColumn,
            final IntColumn nextColumn) {
        return new IndexList(cell, headColumn, tailColumn, items, previousColumn, nextColumn);
    }

    /** Returns those of the {@link #laterTables} that digests cover at the level in force. */
    public List<RecordTable> laterTablesInForce() {
        if (level.isAtLeast(ServerLimits.POOL_LEVEL)) {
            return laterTables;
        }
        if (level.has(LevelRule.SERVERS)) {
            return laterTables.subList(0, laterTables.indexOf(borrowers));
        }
        return level.has(LevelRule.VERSIONS) ? secondTables : List.of();
    }

    /** Raises the feature level, ignoring a lower value. */
    public void raiseLevel(final int featureLevel) {
        level.raise(featureLevel);
        savedTables.forEach(table -> table.digestUpTo(level.inForce()));
        candidates.levelChanged();
    }

    /** Installs the settings and applies their table size limits. */
    public void apply(final ClusterSettings newSettings) {
        settings = newSettings;
        tenants.bound(newSettings.maxTenants());
        functions.bound(newSettings.maxFunctions());
        histograms.bound(newSettings.maxFunctions());
        deployments.bound(newSettings.maxFunctions());
        aliases.bound(newSettings.maxFunctions());
        servers.bound(ServerLimits.PER_CLUSTER);
        borrowers.bound(ServerLimits.BORROWERS);
        teams.bound(ServerLimits.TEAMS_PER_CLUSTER);
        loans.bound(ServerLimits.BORROWERS * ServerLimits.PER_FUNCTION);
        workers.bound(newSettings.maxWorkers());
        sandboxes.bound(newSettings.maxSandboxes());
        clients.bound(newSettings.maxClients());
        requestSlots.bound(newSettings.maxRequestSlots());
        invocations.bound(newSettings.maxInvocations());
        commands.bound(Integer.MAX_VALUE);
        candidates.maxStartsPerWorker(newSettings.maxStartsPerWorker());
        slotBlocks.bound(newSettings.maxRequestSlots());
    }

    public long nowNs() {
        return time.nowNs();
    }

    public int cellEpoch() {
        return cell.get(ClusterTable.CELL_EPOCH);
    }

    public boolean isInitialised() {
        return settings != null;
    }

    public void countIgnored() {
        cell.add(ClusterTable.IGNORED, 1);
    }

    public void countRepair() {
        cell.add(ClusterTable.REPAIRS, 1);
    }

    // ---- ids

    public int findClient(final long clientId) {
        return clients.find(clientId, cellEpoch());
    }

    public int findWorker(final long workerId) {
        return workers.find(workerId, cellEpoch());
    }

    public int findFunction(final long functionId) {
        return functions.find(functionId, cellEpoch());
    }

    /** Returns the sandbox's index, or -1 if it is unknown or on another worker. */
    public int findSandbox(final int worker, final long sandboxId) {
        final int sandbox = sandboxes.find(sandboxId, cellEpoch());
        return sandbox != NONE && sandboxes.get(sandbox, SandboxTable.WORKER) == worker
                ? sandbox
                : NONE;
    }

    public long clientId(final int client) {
        return clients.idOf(client, cellEpoch());
    }

    public long workerId(final int worker) {
        return workers.idOf(worker, cellEpoch());
    }

    public long functionId(final int function) {
        return functions.idOf(function, cellEpoch());
    }

    public long serverId(final int server) {
        return servers.idOf(server, cellEpoch());
    }

    public long borrowerId(final int borrower) {
        return borrowers.idOf(borrower, cellEpoch());
    }

    public long sandboxId(final int sandbox) {
        return sandboxes.idOf(sandbox, cellEpoch());
    }

    public long invocationId(final int invocation) {
        return invocations.idOf(invocation, cellEpoch());
    }

    public static String functionKey(final int tenant, final String name) {
        return tenant + "/" + name;
    }

    public static long nonceKey(final long nonceHigh, final long nonceLow) {
        return SplitMix.mix(SplitMix.mix(nonceHigh) + SplitMix.STEP + nonceLow);
    }

    /** Returns whether the worker is ACTIVE or DRAINING, and so receives commands immediately. */
    public boolean isConnected(final int worker) {
        final int state = workers.get(worker, WorkerTable.STATE);
        return state == WorkerState.ACTIVE.value() || state == WorkerState.DRAINING.value();
    }

    public boolean isActive(final int worker) {
        return workers.get(worker, WorkerTable.STATE) == WorkerState.ACTIVE.value();
    }

    /** Returns whether the worker's zone is evacuated, even if the worker is not yet draining. */
    public boolean isEvacuated(final int worker) {
        return (cell.get(ClusterTable.EVACUATED_ZONES) >>> workers.get(worker, WorkerTable.ZONE)
                        & 1)
                != 0;
    }

    /** Returns whether the worker accepts placements: ACTIVE, and its zone not evacuated. */
    public boolean isInUse(final int worker) {
        return isActive(worker) && !isEvacuated(worker);
    }

    /** Returns whether any live worker, even an unavailable one, has the function's labels. */
    public boolean isLabelCarried(final int function) {
        final long required = requiredLabels(function);
        return required == 0 || workerLabels.isCovered(required, 0);
    }

    /**
     * Returns the bits of the labels for versions and architectures, which a function can do
     * without.
     */
    public long preferredLabels() {
        return labels.preferred() != 0 && level.has(LevelRule.PREFERRED_LABELS)
                ? labels.preferred()
                : 0;
    }

    /** Returns the labels without which a worker cannot run the function. */
    public long requiredLabels(final int function) {
        return functions.get(function, FunctionTable.LABELS) & ~preferredLabels()
                | tenantLabels(function);
    }

    /** Returns the labels that the function requires or prefers. */
    public long allLabels(final int function) {
        return functions.get(function, FunctionTable.LABELS) | tenantLabels(function);
    }

    /**
     * Returns the labels that the function's tenant requires (rule 69). A handler runs in the
     * worker's own JVM, so no worker can give it a micro-VM.
     */
    public long tenantLabels(final int function) {
        if (functions.hasServers(function)) {
            return 0; // No code of the tenant runs on the worker.
        }
        final long bits =
                tenants.get(functions.get(function, FunctionTable.TENANT), TenantTable.LABELS);
        return bits != 0
                        && functions.get(function, FunctionTable.KIND)
                                == SandboxKind.HANDLER.value()
                ? LabelNames.ALL
                : bits;
    }

    /**
     * Returns the labels for a new sandbox. These include the preferred ones, or else only the
     * architecture, while a worker that does not drain has them and is large enough.
     */
    public long soughtLabels(final int function) {
        final long all = allLabels(function);
        final long required = requiredLabels(function);
        if (all == required) {
            return all;
        }
        final int memoryMb = functions.get(function, FunctionTable.MEMORY_MB);
        if (all != lastLabels || memoryMb != lastMemoryMb) {
            lastLabels = all;
            lastMemoryMb = memoryMb;
            final long anyVersion = required | all & labels.architectures();
            lastSought =
                    attractingLabels.isCovered(all, memoryMb)
                            ? all
                            : attractingLabels.isCovered(anyVersion, memoryMb)
                                    ? anyVersion
                                    : required;
        }
        return lastSought;
    }

    /**
     * Updates the label indexes after a change to the worker's state, drains, labels or memory.
     *
     * @return whether {@link #soughtLabels} may now admit more workers.
     */
    public boolean indexLabels(final int worker) {
        final int current = workers.get(worker, WorkerTable.STATE);
        final boolean isGone =
                current == WorkerState.DEAD.value() || current == WorkerState.NONE.value();
        final long bits = isGone ? 0 : workers.get(worker, WorkerTable.LABELS);
        workerLabels.offer(worker, bits, 0);
        final boolean attracts =
                (bits & labels.preferred()) != 0 && workers.get(worker, WorkerTable.DRAINING) == 0;
        lastLabels = 0;
        return attractingLabels.offer(worker, attracts ? bits : 0, workers.largestMb(worker))
                && level.has(LevelRule.PREFERRED_LABELS);
    }

    /** Returns the memory that the sandbox takes on its worker, including a guest's overhead. */
    public int footprintMb(final int sandbox) {
        if (seats.isSeat(sandbox)) {
            return 0;
        }
        return sandboxes.get(sandbox, SandboxTable.MEMORY_MB)
                + workers.get(
                        sandboxes.get(sandbox, SandboxTable.WORKER), WorkerTable.GUEST_OVERHEAD_MB);
    }

    /** Like {@link FunctionTable#inUse}, together with the function's partitions. */
    public int inUseWithPartitions(final int function) {
        return functions.get(function, FunctionTable.TENANCY) == FunctionTable.ISOLATES
                ? partitions.sum(function, FunctionTable.IN_FLIGHT)
                : functions.inUse(function);
    }

    public int tenantOfSandbox(final int sandbox) {
        return functions.get(sandboxes.get(sandbox, SandboxTable.FUNCTION), FunctionTable.TENANT);
    }
}
