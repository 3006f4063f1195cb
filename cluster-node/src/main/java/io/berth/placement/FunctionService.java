package io.berth.placement;

import static io.berth.placement.state.RecordTable.NONE;

import io.berth.migration.LevelRule;
import io.berth.placement.message.OperatorPages;
import io.berth.placement.state.DeadlineQueue;
import io.berth.placement.state.DeploymentTable;
import io.berth.placement.state.FunctionTable;
import io.berth.placement.state.LabelNames;
import io.berth.placement.state.Limits;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.SandboxTable;
import io.berth.placement.state.SweepKind;
import io.berth.placement.state.TenantTable;
import io.berth.placement.state.WorkerTable;
import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.wire.MicroVms;
import io.berth.wire.PassThrough;

/** Creates, updates and deletes functions and tenants, and averages run and start times. */
public final class FunctionService {
    private static final long NONE_RESERVED = PlacementCommands.FunctionSettings.NONE_RESERVED;
    private static final int DEFAULT_TENANT_QUEUE = 100_000;
    private static final int AVERAGE_SHIFT = 3;
    private static final int MAX_STOPPED_AT_ONCE = 64;

    /** The feature level from which an owner may not bring code into the workers' JVMs. */
    private static final int IN_PROCESS_LEVEL = 6;

    private final PlacementCore core;
    private final PlacementState state;
    private final FunctionTable functions;
    private final TenantTable tenants;

    FunctionService(final PlacementCore core) {
        this.core = core;
        this.state = core.state;
        this.functions = state.functions;
        this.tenants = state.tenants;
    }

    // ---- names

    public int findTenant(final String name) {
        return name == null ? NONE : state.tenantsByName.getValue(name);
    }

    public int find(final String tenantName, final String name) {
        final int tenant = findTenant(tenantName);
        return tenant == NONE || name == null
                ? NONE
                : state.functionsByName.getValue(PlacementState.functionKey(tenant, name));
    }

    /** Returns the tenant, creating it if necessary, or -1 if the table is full. */
    int tenantOrNew(final String name) {
        final int known = findTenant(name);
        if (known != NONE) {
            return known;
        }
        final int tenant = tenants.allocate();
        if (tenant != NONE) {
            tenants.set(tenant, TenantTable.NAME, name);
            tenants.set(tenant, TenantTable.CONCURRENCY_LIMIT, state.settings.tenantConcurrency());
            tenants.set(tenant, TenantTable.MAX_QUEUED, DEFAULT_TENANT_QUEUE);
            state.tenantsByName.put(name, tenant);
        }
        return tenant;
    }

    void setLimits(
            final int tenant, final int concurrencyLimit, final int weight, final int maxQueued) {
        tenants.set(tenant, TenantTable.CONCURRENCY_LIMIT, concurrencyLimit);
        core.roundRobin.setWeight(tenant, weight);
        tenants.set(tenant, TenantTable.MAX_QUEUED, maxQueued);
        core.recalls.poolChanged(tenant);
        core.scheduler.tenantSlotFreed(tenant);
    }

    // ---- functions

    /** Creates or updates the function. Returns NONE on success, else the rejection reason. */
    RejectReason put(final PlacementCommands.FunctionSettings settings) {
        final int function = settings == null ? NONE : find(settings.tenant(), settings.name());
        if (function != NONE && functions.isVersion(function)) {
            return core.versions.put(function, settings);
        }
        if (!isValid(settings) || !keepsItsNature(function, settings)) {
            return RejectReason.INVALID_ARGUMENT;
        }
        if (core.aliases.find(settings.tenant(), settings.name()) != NONE) {
            return RejectReason.ALREADY_EXISTS;
        }
        final RejectReason room =
                function == NONE ? roomForNew(settings.tenant()) : RejectReason.NONE;
        final RejectReason reason =
                room == RejectReason.NONE ? refusalOf(function, settings) : room;
        if (reason != RejectReason.NONE) {
            return reason;
        }
        if (function == NONE) {
            create(tenantOrNew(settings.tenant()), settings);
        } else if (!settings.equals(settings(function))) {
            update(function, settings);
        }
        return RejectReason.NONE;
    }

    private boolean isValid(final PlacementCommands.FunctionSettings settings) {
        return settings != null
                && Limits.isName(settings.tenant(), Limits.MAX_NAME_BYTES)
                && Limits.isName(settings.name(), Limits.MAX_NAME_BYTES)
                && isValidCode(settings.kind(), settings.code())
                && Limits.isDuration(settings.timeoutNs())
                && Limits.isDuration(settings.keepAliveNs())
                && Limits.isIn(settings.expectedStartUpNs(), 0, Limits.MAX_DURATION_NS)
                && Limits.isIn(
                        settings.memoryMb(),
                        1,
                        settings.kind() == SandboxKind.SERVER ? 1 : Limits.MAX_MEMORY_MB)
                && Limits.isIn(settings.reservedConcurrency(), 0, NONE_RESERVED)
                && Limits.isIn(settings.maxQueued(), 0, Limits.MAX_QUEUED)
                && Limits.isIn(settings.provisionedConcurrency(), 0, Limits.MAX_SCALE_UP)
                && Limits.isIn(settings.scaleUpSize(), 0, Limits.MAX_SCALE_UP)
                && LabelNames.isValid(settings.labels());
    }

    /**
     * A function has servers for good or never, and neither they nor partitions are provisioned.
     */
    private boolean keepsItsNature(
            final int function, final PlacementCommands.FunctionSettings settings) {
        final boolean hasServers = settings.kind() == SandboxKind.SERVER;
        if (function != NONE && functions.hasServers(function) != hasServers) {
            return false;
        }
        return settings.provisionedConcurrency() == 0
                || !hasServers && (function == NONE || functions.startsAnywhere(function));
    }

    /**
     * Returns why the reserved or provisioned concurrency or the labels are rejected, or NONE.
     * Settings that raise nothing always pass. {@code function} is -1 for a new function.
     */
    private RejectReason refusalOf(
            final int function, final PlacementCommands.FunctionSettings settings) {
        final int tenant = findTenant(settings.tenant());
        final long limit =
                tenant == NONE
                        ? state.settings.tenantConcurrency()
                        : tenants.get(tenant, TenantTable.CONCURRENCY_LIMIT);
        final long reserved = tenant == NONE ? 0 : tenants.get(tenant, TenantTable.RESERVED);
        final long before = function == NONE ? 0 : core.limits.reservation(function);
        final long after = reserved - before + ConcurrencyLimits.slotsOf(settings);
        if (!core.limits.mayReserve(limit, reserved, after)) {
            return RejectReason.RESERVED_TOO_HIGH;
        }
        final boolean isReserved = settings.reservedConcurrency() != NONE_RESERVED;
        final long most = isReserved ? settings.reservedConcurrency() : limit;
        final boolean isRaised =
                function == NONE
                        || settings.provisionedConcurrency()
                                > functions.get(function, FunctionTable.PROVISIONED)
                        || settings.reservedConcurrency()
                                != functions.get(function, FunctionTable.RESERVED_CONCURRENCY);
        final long ofVersions = function == NONE ? 0 : core.versions.provisioned(function);
        if (isRaised && settings.provisionedConcurrency() + ofVersions > most) {
            return RejectReason.PROVISIONED_TOO_HIGH;
        }
        return state.labels.hasRoomFor(settings.labels())
                ? RejectReason.NONE
                : RejectReason.TOO_MANY_LABELS;
    }

    private boolean isValidCode(final SandboxKind kind, final String code) {
        if (kind == SandboxKind.PROCESS) {
            return state.level.has(LevelRule.PROCESSES) && Limits.isSha256(code);
        }
        if (kind == SandboxKind.SERVER) {
            return state.level.has(LevelRule.SERVERS)
                    && ("".equals(code) || PassThrough.CODE.equals(code));
        }
        if (kind == SandboxKind.HANDLER) {
            return Limits.isName(code, Limits.MAX_CODE_BYTES);
        }
        return kind == SandboxKind.SYNTHETIC
                && code != null
                && Limits.utf8Length(code) <= Limits.MAX_CODE_BYTES;
    }

    /** Creates the function. The table must not be full. */
    private int create(final int tenant, final PlacementCommands.FunctionSettings settings) {
        return create(functions.allocate(), tenant, settings);
    }

    /** Creates the function in a newly allocated record. */
    int create(
            final int function,
            final int tenant,
            final PlacementCommands.FunctionSettings settings) {
        functions.set(function, FunctionTable.TENANT, tenant);
        functions.set(function, FunctionTable.NAME, settings.name());
        functions.set(function, FunctionTable.RESERVED_CONCURRENCY, NONE_RESERVED);
        state.functionOrder.add(tenant, settings.name(), function);
        state.functionsByName.put(PlacementState.functionKey(tenant, settings.name()), function);
        write(function, settings);
        core.scaleUp.fill(function);
        core.provisioned.fill(function);
        return function;
    }

    /**
     * Applies changed settings. A change that affects sandboxes creates a new revision, whose
     * predecessors get no new calls. Changed limits apply immediately and replace no sandbox.
     */
    void update(final int function, final PlacementCommands.FunctionSettings settings) {
        update(function, settings, functions.perSandbox(function));
    }

    /** Applies changed settings and the number of slots per sandbox as one deployment. */
    void update(
            final int function,
            final PlacementCommands.FunctionSettings settings,
            final int slots) {
        update(
                function,
                settings,
                slots,
                isSameSandbox(function, settings) && slots == functions.perSandbox(function));
    }

    /**
     * Gives a partition its parent's settings and revision, even if it has missed some revisions.
     */
    void follow(final int partition, final int parent) {
        final int version = functions.get(parent, FunctionTable.VERSION);
        final boolean isSame = version == functions.get(partition, FunctionTable.VERSION);
        functions.set(partition, FunctionTable.VERSION, isSame ? version : version - 1);
        update(partition, settings(parent), functions.perSandbox(parent), isSame);
    }

    private void update(
            final int function,
            final PlacementCommands.FunctionSettings settings,
            final int slots,
            final boolean keepsSandboxes) {
        if (keepsSandboxes) {
            writeLimits(function, settings);
        } else {
            write(function, settings);
            functions.set(function, FunctionTable.MORE_SLOTS, slots - 1);
            stopFormer(function);
        }
        core.recalls.endUnwanted(function);
        core.recalls.poolChanged(functions.get(function, FunctionTable.TENANT));
        core.scheduler.settingsChanged(function);
        core.scheduler.tenantSlotFreed(functions.get(function, FunctionTable.TENANT));
        core.versions.changed(function);
        core.partitions.changed(function);
    }

    /**
     * Stops idle sandboxes of earlier revisions, which are at the pool's least recently used end: a
     * batch now, the rest on the function's timer. The scheduler clears deleted functions.
     */
    void stopFormer(final int function) {
        if (functions.get(function, FunctionTable.DELETED) == 1) {
            return;
        }
        for (int i = 0; i < MAX_STOPPED_AT_ONCE && core.steps.areLeft(); i++) {
            final int idle = state.pool.last(function);
            if (idle == NONE || !core.sandboxes.isFormer(idle)) {
                return;
            }
            core.sandboxes.stop(idle);
        }
        if (!state.pool.isEmpty(function)) {
            core.scheduler.wakeAt(function, state.nowNs() + 1);
        }
    }

    boolean isSameSandbox(final int function, final PlacementCommands.FunctionSettings settings) {
        return functions.get(function, FunctionTable.KIND) == kindOf(function, settings)
                && functions.get(function, FunctionTable.CODE).equals(settings.code())
                && functions.get(function, FunctionTable.MEMORY_MB) == settings.memoryMb()
                && functions.get(function, FunctionTable.TIMEOUT_NS) == settings.timeoutNs()
                && functions.get(function, FunctionTable.EXPECTED_START_UP_NS)
                        == settings.expectedStartUpNs()
                && functions.get(function, FunctionTable.LABELS)
                        == state.labels.bits(settings.labels());
    }

    /**
     * Returns the kind to store. A HANDLER with the code of the PROCESS that runs stays that
     * PROCESS.
     */
    private int kindOf(final int function, final PlacementCommands.FunctionSettings settings) {
        final boolean isSaidBack =
                settings.kind() == SandboxKind.HANDLER
                        && functions.get(function, FunctionTable.KIND)
                                == SandboxKind.PROCESS.value()
                        && functions.get(function, FunctionTable.CODE).equals(settings.code());
        return (isSaidBack ? SandboxKind.PROCESS : settings.kind()).value();
    }

    /** Sets the slots per sandbox. Existing sandboxes then belong to an earlier revision. */
    void setPerSandbox(final int function, final int slots) {
        if (slots == functions.perSandbox(function)) {
            return;
        }
        functions.set(function, FunctionTable.MORE_SLOTS, slots - 1);
        final PlacementCommands.FunctionSettings settings = settings(function);
        if (functions.get(function, FunctionTable.SANDBOXES)
                        + state.partitions.get(function, DeploymentTable.PARTITIONS)
                > 0) {
            newVersion(function, settings);
            stopFormer(function);
        }
        update(function, settings);
    }

    private void write(final int function, final PlacementCommands.FunctionSettings settings) {

        core.versions.beforeDeployment(function);
        newVersion(function, settings);
    }

    private void newVersion(final int function, final PlacementCommands.FunctionSettings settings) {
        core.scheduler.beforeNewVersion(function);
        functions.add(function, FunctionTable.VERSION, 1);
        core.provisioned.newVersion(function);
        functions.set(function, FunctionTable.KIND, kindOf(function, settings));
        functions.set(function, FunctionTable.CODE, settings.code());
        functions.set(function, FunctionTable.TIMEOUT_NS, settings.timeoutNs());
        functions.set(function, FunctionTable.EXPECTED_START_UP_NS, settings.expectedStartUpNs());
        functions.set(function, FunctionTable.MEMORY_MB, settings.memoryMb());
        functions.set(function, FunctionTable.LABELS, state.labels.bits(settings.labels()));
        functions.set(function, FunctionTable.AVERAGE_RUN_NS, -1);
        functions.set(function, FunctionTable.AVERAGE_START_NS, settings.expectedStartUpNs());
        core.loads.forget(function);
        core.startFailures.forgive(function);
        writeLimits(function, settings);
    }

    private void writeLimits(
            final int function, final PlacementCommands.FunctionSettings settings) {
        functions.set(function, FunctionTable.KEEP_ALIVE_NS, settings.keepAliveNs());
        core.limits.reserve(function, settings.reservedConcurrency());
        functions.set(function, FunctionTable.MAX_QUEUED, settings.maxQueued());
        functions.set(function, FunctionTable.PROVISIONED, settings.provisionedConcurrency());
        core.scaleUp.resize(function, settings.scaleUpSize());
        core.provisioned.changed(function);
    }

    public PlacementCommands.FunctionSettings settings(final int function) {
        return new PlacementCommands.FunctionSettings(
                tenants.get(functions.get(function, FunctionTable.TENANT), TenantTable.NAME),
                functions.get(function, FunctionTable.NAME),
                SandboxKind.get((short) functions.get(function, FunctionTable.KIND)),
                functions.get(function, FunctionTable.CODE),
                functions.get(function, FunctionTable.TIMEOUT_NS),
                functions.get(function, FunctionTable.KEEP_ALIVE_NS),
                functions.get(function, FunctionTable.EXPECTED_START_UP_NS),
                functions.get(function, FunctionTable.MEMORY_MB),
                functions.get(function, FunctionTable.RESERVED_CONCURRENCY),
                functions.get(function, FunctionTable.MAX_QUEUED),
                functions.get(function, FunctionTable.PROVISIONED),
                functions.get(function, FunctionTable.SCALE_UP_SIZE),
                state.labels.text(functions.get(function, FunctionTable.LABELS)));
    }

    OperatorPages.FunctionDescription describe(final int function) {
        return new OperatorPages.FunctionDescription(
                state.functionId(function),
                settings(function),
                functions.get(function, FunctionTable.VERSION),
                state.inUseWithPartitions(function),
                state.partitions.sum(function, FunctionTable.QUEUED),
                state.partitions.sum(function, FunctionTable.IDLE)
                        + state.standing.unusedSandboxes(function),
                state.partitions.sum(function, FunctionTable.BUSY)
                        - state.standing.unusedSandboxes(function),
                state.partitions.sum(function, FunctionTable.STARTING),
                core.provisioned.allocated(function),
                core.provisioned.available(function),
                functions.get(function, FunctionTable.SPILL_OVERS),
                core.scaleUp.tokens(function));
    }

    private void unname(final int function) {
        core.versions.beforeDelete(function);
        state.functionOrder.remove(
                functions.get(function, FunctionTable.TENANT),
                functions.get(function, FunctionTable.NAME));
        state.functionsByName.removeKey(
                PlacementState.functionKey(
                        functions.get(function, FunctionTable.TENANT),
                        functions.get(function, FunctionTable.NAME)));
    }

    void delete(final int function) {
        if (functions.isPartition(function)) {
            state.partitions.unname(function);
        } else {
            unname(function);
        }

        core.limits.beforeDelete(function);
        functions.set(function, FunctionTable.DELETED, 1);
        core.recalls.endUnwanted(function);
        core.scheduler.settingsChanged(function);
        core.workerDrains.replaced(function);
        core.scheduler.tenantSlotFreed(functions.get(function, FunctionTable.TENANT));
        core.servers.detachAll(function);
        core.partitions.changed(function);
        retireIfEmpty(function);
    }

    /** Frees the record of a deleted function once nothing of it remains. */
    void retireIfEmpty(final int function) {
        if (functions.isLive(function) && functions.isPartition(function)) {
            core.partitions.expireIfEmpty(function);
        }
        if (functions.isLive(function)
                && functions.get(function, FunctionTable.DELETED) == 1
                && functions.get(function, FunctionTable.SANDBOXES) == 0
                && functions.get(function, FunctionTable.QUEUED) == 0
                && functions.get(function, FunctionTable.IN_FLIGHT) == 0
                && functions.get(function, FunctionTable.EVICTIONS) == 0
                && state.seats.firstServer(function) == NONE
                && state.lending.first(function) == NONE
                && state.partitions.get(function, DeploymentTable.PARTITIONS) == 0
                && (functions.isVersion(function) || !functions.sharesLimit(function))) {
            final int base =
                    functions.isPartition(function)
                            ? state.partitions.parentOf(function)
                            : functions.baseOf(function);
            if (functions.isPartition(function)) {
                state.partitions.forget(function);
            }
            core.scheduler.forget(function);
            core.provisioned.forget(function);
            core.keepAlive.forget(function);
            state.deadlines.cancel(DeadlineQueue.FUNCTION, function);
            state.versions.forget(function);
            functions.free(function);
            retireIfEmpty(base);
        }
    }

    // ---- observed durations

    void runTook(final int function, final long durationNs) {
        core.cpuGate.progressed(function);
        final long taken = bounded(durationNs);
        final long average = functions.get(function, FunctionTable.AVERAGE_RUN_NS);
        functions.set(
                function,
                FunctionTable.AVERAGE_RUN_NS,
                average < 0 ? taken : average + ((taken - average) >> AVERAGE_SHIFT));
    }

    /** Adds a batch of runs to the average run time, treating them as equally long. */
    void runsTook(final int function, final long runs, final long sumNs) {
        final long most = 1 << AVERAGE_SHIFT;
        for (long i = 0; i < runs && i < most; i++) {
            runTook(function, sumNs / runs);
        }
    }

    void startTook(final int function, final long durationNs) {
        core.cpuGate.progressed(function);
        final long average = functions.get(function, FunctionTable.AVERAGE_START_NS);
        functions.set(
                function,
                FunctionTable.AVERAGE_START_NS,
                average + ((bounded(durationNs) - average) >> AVERAGE_SHIFT));
    }

    private static long bounded(final long durationNs) {
        if (durationNs < 0) {
            return 0;
        }
        return durationNs < Limits.MAX_DURATION_NS ? durationNs : Limits.MAX_DURATION_NS;
    }

    RejectReason roomForNew(final String tenantName) {
        if (functions.isFull()) {
            return RejectReason.TOO_MANY_FUNCTIONS;
        }
        return findTenant(tenantName) == NONE && tenants.isFull()
                ? RejectReason.TOO_MANY_TENANTS
                : RejectReason.NONE;
    }

    // ---- tenants that require micro-VMs (rule 69)

    /** Sets or lifts the requirement, and returns NONE or the reason why nothing has changed. */
    public RejectReason requireMicroVms(final String name, final boolean requiresMicroVms) {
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
        final int tenant = tenantOrNew(name);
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
    boolean isTooWeak(final int sandbox) {
        final long required =
                state.tenantLabels(state.sandboxes.get(sandbox, SandboxTable.FUNCTION));
        final int worker = state.sandboxes.get(sandbox, SandboxTable.WORKER);
        return (required & ~state.workers.get(worker, WorkerTable.LABELS)) != 0;
    }

    /** Returns the {@code limitCurrent} of NO_LABELLED_WORKER. */
    int missingIsolation(final int function) {
        final long required = state.tenantLabels(function);
        if (required == 0) {
            return 0;
        }
        return required == LabelNames.ALL ? MicroVms.IN_PROCESS : MicroVms.REQUIRED;
    }

    // ---- in-process code
    // Code in the workers' JVMs can read their keys and every tenant's calls, so only an operator
    // may bring it there. These methods change no state.

    /** Returns whether these settings name a jar that the function does not already run. */
    boolean addsInProcessCode(final String tenant, final String name, final String handlerCode) {
        return guardsInProcessCode() && !runsAsHandler(find(tenant, name), handlerCode);
    }

    /**
     * Returns whether a rollback would restore a jar, which an operator may have replaced for a
     * reason. One for another revision is rejected or is a retry, and restores nothing.
     *
     * @param number a published version, or 0 for the function's previous deployment.
     */
    boolean restoresInProcessCode(
            final String tenant, final String name, final long revision, final int number) {
        final int base = guardsInProcessCode() ? find(tenant, name) : NONE;
        if (base == NONE
                || !state.versions.hasDeployment(base)
                || state.functions.isVersion(base)) {
            return false;
        }
        final int row = state.versions.deployment(base);
        final int to = state.versions.find(base, number);
        if (to == NONE || revision != state.deployments.get(row, DeploymentTable.REVISION)) {
            return false;
        }
        final boolean isFormer = to == base;
        final int kind =
                isFormer
                        ? state.deployments.get(row, DeploymentTable.FORMER_KIND)
                        : state.functions.get(to, FunctionTable.KIND);
        final String code =
                isFormer
                        ? state.deployments.get(row, DeploymentTable.FORMER_CODE)
                        : state.functions.get(to, FunctionTable.CODE);
        return kind == SandboxKind.HANDLER.value() && !hasCode(base, SandboxKind.HANDLER, code);
    }

    private boolean guardsInProcessCode() {
        return state.isInitialised() && state.level.isAtLeast(IN_PROCESS_LEVEL);
    }

    /** A HANDLER with the code of the PROCESS that runs stays that PROCESS. */
    private boolean runsAsHandler(final int function, final String code) {
        return function != NONE
                && (hasCode(function, SandboxKind.HANDLER, code)
                        || hasCode(function, SandboxKind.PROCESS, code));
    }

    private boolean hasCode(final int function, final SandboxKind kind, final String code) {
        return state.functions.get(function, FunctionTable.KIND) == kind.value()
                && state.functions.get(function, FunctionTable.CODE).equals(code);
    }
}
