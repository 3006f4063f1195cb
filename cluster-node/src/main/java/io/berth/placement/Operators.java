package io.berth.placement;

import static io.berth.placement.state.RecordTable.NONE;

import io.berth.migration.LevelRule;
import io.berth.placement.message.ClientMessages.FunctionResolved;
import io.berth.placement.message.DocumentMessages.SetTenantDocument;
import io.berth.placement.message.DocumentMessages.TenantDocument;
import io.berth.placement.message.OperatorMessages;
import io.berth.placement.message.OperatorMessages.AdminResult;
import io.berth.placement.message.OperatorMessages.OperatorMessage;
import io.berth.placement.message.OperatorPages;
import io.berth.placement.message.OperatorPages.FunctionPage;
import io.berth.placement.message.OperatorPages.Page;
import io.berth.placement.message.OperatorPages.TenantPage;
import io.berth.placement.message.OperatorPages.WorkerPage;
import io.berth.placement.message.OperatorRequests;
import io.berth.placement.state.ClusterSettings;
import io.berth.placement.state.ClusterTable;
import io.berth.placement.state.FleetCounts;
import io.berth.placement.state.FunctionTable;
import io.berth.placement.state.Limits;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.PolicySettings;
import io.berth.placement.state.RecordTable;
import io.berth.placement.state.SettingsRanges;
import io.berth.placement.state.TenantTable;
import io.berth.placement.state.WorkerTable;
import io.berth.schemas.protocol.BookingMode;
import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.SandboxState;
import io.berth.schemas.protocol.WorkerState;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.function.ToIntFunction;

/** Handles operator commands for cluster settings, functions, tenants, lists and status. */
public final class Operators {
    /** Cursor value that marks the last page. */
    public static final long NO_MORE = 0xFFFF_FFFFL;

    static final int PAGE_BYTES = 1024;
    static final int PAGE_FIXED_BYTES = 48;
    static final int FUNCTION_FIXED_BYTES = 105;
    static final int WORKER_FIXED_BYTES = 74;

    /** Bytes that the CPU figures add to each worker in a page. */
    static final int WORKER_CPU_BYTES = 19;

    static final int TENANT_FIXED_BYTES = 30;
    static final int TENANT_QUOTA_BYTES = 16;
    static final int TENANT_ISOLATION_BYTES = 1;
    static final int MAX_LOOKED_AT = 1024;
    private static final int FIRST_CELL_EPOCH = 1;
    private static final String ZERO_DIGEST = "0".repeat(64);

    private final PlacementCore core;
    private final PlacementState state;

    Operators(final PlacementCore core) {
        this.core = core;
        this.state = core.state;
    }

    // ---- cluster

    public void initialise(
            final long sessionId, final long correlationId, final ClusterSettings settings) {
        if (state.isInitialised()) {
            final boolean isSame = state.settings.equals(settings);
            answer(
                    sessionId,
                    correlationId,
                    0,
                    0,
                    isSame ? RejectReason.NONE : RejectReason.ALREADY_EXISTS);
        } else if (!SettingsRanges.areValid(settings)) {
            answer(sessionId, correlationId, 0, 0, RejectReason.INVALID_ARGUMENT);
        } else {
            state.apply(settings);
            core.cellPolicy.apply(PolicySettings.defaults(settings.bestOf()));
            state.cell.set(ClusterTable.CELL_EPOCH, FIRST_CELL_EPOCH);
            state.cell.set(ClusterTable.RANDOM_STATE, settings.seed());
            answer(sessionId, correlationId, 0, 0, RejectReason.NONE);
        }
    }

    /** Sends the result of a command to the operator. */
    public void answer(
            final long sessionId,
            final long correlationId,
            final long id,
            final int version,
            final RejectReason reason) {
        core.output.send(new AdminResult(sessionId, correlationId, id, version, reason));
    }

    public void send(final OperatorMessage answer, final long sessionId, final long correlationId) {
        answer.sessionId = sessionId;
        answer.correlationId = correlationId;
        core.output.send(answer);
    }

    private boolean isRefused(final long sessionId, final long correlationId) {
        if (!state.isInitialised()) {
            answer(sessionId, correlationId, 0, 0, RejectReason.NOT_INITIALISED);
            return true;
        }
        return false;
    }

    // ---- functions, tenants

    public void createFunction(
            final long sessionId,
            final long correlationId,
            final PlacementCommands.FunctionSettings settings) {
        if (isRefused(sessionId, correlationId)) {
            return;
        }
        final RejectReason reason = core.functionService.put(settings);
        if (reason != RejectReason.NONE) {
            answer(sessionId, correlationId, 0, 0, reason);
            return;
        }
        final int function = core.functionService.find(settings.tenant(), settings.name());
        answer(
                sessionId,
                correlationId,
                state.functionId(function),
                state.functions.get(function, FunctionTable.VERSION),
                RejectReason.NONE);
    }

    public void setBookings(
            final long sessionId,
            final long correlationId,
            final String tenant,
            final String name,
            final BookingMode mode) {
        final boolean isValid = mode != null && mode.value() <= BookingMode.OFF.value();
        set(
                sessionId,
                correlationId,
                core.functionService.find(tenant, name),
                isValid,
                function -> setBookings(function, mode));
    }

    void setBookings(final int function, final BookingMode mode) {
        state.functions.set(function, FunctionTable.BOOKING_MODE, mode.value());
        core.partitions.changed(function);
        for (int v = function; v != NONE; v = state.versions.nextLive(v)) {
            core.recalls.endUnwanted(v);
        }
    }

    public void setPerSandbox(
            final long sessionId,
            final long correlationId,
            final String tenant,
            final String name,
            final int slots) {
        final int named = core.functionService.find(tenant, name);
        final boolean hasServers = named != NONE && state.functions.hasServers(named);
        set(
                sessionId,
                correlationId,
                named,
                Limits.isIn(slots, 1, hasServers ? 1 : Limits.MAX_PER_SANDBOX),
                function -> core.functionService.setPerSandbox(function, slots));
    }

    /** Validates and applies a function setting , then responds. */
    private void set(
            final long sessionId,
            final long correlationId,
            final int function,
            final boolean isValid,
            final IntConsumer change) {
        if (isRefused(sessionId, correlationId)) {
            return;
        }
        if (!state.level.has(LevelRule.BOOKINGS)) {
            answer(sessionId, correlationId, 0, 0, RejectReason.UNSUPPORTED_VERSION);
        } else if (!isValid || function != NONE && state.functions.isVersion(function)) {
            answer(sessionId, correlationId, 0, 0, RejectReason.INVALID_ARGUMENT);
        } else if (function == NONE) {
            answer(sessionId, correlationId, 0, 0, RejectReason.UNKNOWN_FUNCTION);
        } else {
            change.accept(function);
            answer(
                    sessionId,
                    correlationId,
                    state.functionId(function),
                    state.functions.get(function, FunctionTable.VERSION),
                    RejectReason.NONE);
        }
    }

    public void deleteFunction(
            final long sessionId,
            final long correlationId,
            final String tenant,
            final String name) {
        if (isRefused(sessionId, correlationId)) {
            return;
        }
        final int function = core.functionService.find(tenant, name);
        if (function == NONE) {
            answer(sessionId, correlationId, 0, 0, RejectReason.UNKNOWN_FUNCTION);
            return;
        }
        if (core.aliases.leadTo(function)) {
            answer(sessionId, correlationId, 0, 0, RejectReason.INVALID_ARGUMENT);
            return;
        }
        final long functionId = state.functionId(function);
        final int version = state.functions.get(function, FunctionTable.VERSION);
        core.functionService.delete(function);
        answer(sessionId, correlationId, functionId, version, RejectReason.NONE);
    }

    public void setTenant(final OperatorRequests.SetTenant request) {
        final long sessionId = request.sessionId();
        final long correlationId = request.correlationId();
        if (isRefused(sessionId, correlationId)) {
            return;
        }
        if (!Limits.isName(request.tenant(), Limits.MAX_NAME_BYTES)
                || request.concurrencyLimit() < 0
                || !Limits.isIn(request.weight(), 1, Limits.MAX_WEIGHT)
                || !Limits.isIn(request.maxQueued(), 0, Limits.MAX_QUEUED)) {
            answer(sessionId, correlationId, 0, 0, RejectReason.INVALID_ARGUMENT);
            return;
        }
        final int index = core.functionService.tenantOrNew(request.tenant());
        if (index == NONE) {
            answer(sessionId, correlationId, 0, 0, RejectReason.TOO_MANY_TENANTS);
            return;
        }
        if (!core.limits.mayLimit(index, request.concurrencyLimit())) {
            answer(sessionId, correlationId, index, 0, RejectReason.RESERVED_TOO_HIGH);
            return;
        }
        if (state.level.has(LevelRule.FAIR_SHARES)) {
            core.quotas.set(index, request.memoryQuotaMb(), request.codeQuotaMb());
        }
        core.functionService.setLimits(
                index, request.concurrencyLimit(), request.weight(), request.maxQueued());
        answer(sessionId, correlationId, index, 0, RejectReason.NONE);
    }

    public void setTenantDocument(final SetTenantDocument request) {
        if (!isRefused(request.sessionId(), request.correlationId())) {
            answer(request.sessionId(), request.correlationId(), 0, 0, replaceDocument(request));
        }
    }

    private RejectReason replaceDocument(final SetTenantDocument request) {
        final RejectReason reason =
                whyNotReplace(request.tenant(), request.expected(), request.document());
        // A resend of the last change finds its own document.
        if (reason != RejectReason.NONE
                || documentOf(request.tenant()).equals(request.document())) {
            return reason;
        }
        final int tenant = core.functionService.tenantOrNew(request.tenant());
        if (tenant == NONE) {
            return RejectReason.TOO_MANY_TENANTS;
        }
        state.tenants.setDocument(tenant, request.document());
        return RejectReason.NONE;
    }

    /** Returns why the tenant cannot get this document in place of the expected one, or NONE. */
    RejectReason whyNotReplace(final String tenant, final String expected, final String document) {
        if (!state.level.has(LevelRule.TENANT_DOCUMENTS)) {
            return RejectReason.UNSUPPORTED_VERSION;
        }
        // The table uses a digest of zeros for "no document".
        if (!Limits.isName(tenant, Limits.MAX_NAME_BYTES)
                || !document.isEmpty()
                        && (!Limits.isSha256(document) || document.equals(ZERO_DIGEST))) {
            return RejectReason.INVALID_ARGUMENT;
        }
        final String current = documentOf(tenant);
        return current.equals(document) || current.equals(expected)
                ? RejectReason.NONE
                : RejectReason.ALREADY_EXISTS;
    }

    public void describeTenantDocument(
            final long sessionId, final long correlationId, final String tenant) {
        if (!state.level.has(LevelRule.TENANT_DOCUMENTS)) {
            answer(sessionId, correlationId, 0, 0, RejectReason.UNSUPPORTED_VERSION);
            return;
        }
        final TenantDocument answer = new TenantDocument();
        answer.document = documentOf(tenant);
        send(answer, sessionId, correlationId);
    }

    private String documentOf(final String name) {
        final int tenant = state.tenantsByName.getValue(name);
        return tenant == NONE ? "" : state.tenants.document(tenant);
    }

    public void resolveFunction(
            final long sessionId,
            final long correlationId,
            final String tenant,
            final String name) {
        final int function = state.isInitialised() ? core.functionService.find(tenant, name) : NONE;
        final FunctionResolved answer = new FunctionResolved();
        answer.sessionId = sessionId;
        answer.correlationId = correlationId;
        answer.reason = reasonOf(function);
        if (function != NONE) {
            answer.functionId = state.functionId(function);
            answer.timeoutNs = state.functions.get(function, FunctionTable.TIMEOUT_NS);
            answer.maxPayloadLength = state.settings.maxPayloadLength();
        }
        core.output.send(answer);
    }

    // ---- lists

    public void describeFunction(
            final long sessionId,
            final long correlationId,
            final String tenant,
            final String name) {
        final int function = state.isInitialised() ? core.functionService.find(tenant, name) : NONE;
        final FunctionPage page = new FunctionPage();
        page.reason = reasonOf(function);
        if (function != NONE) {
            page.items.add(core.functionService.describe(function));
        }
        page.preface = core.invocationQueries.bookingsOf(page);
        send(page, sessionId, correlationId);
    }

    RejectReason reasonOf(final int function) {
        if (!state.isInitialised()) {
            return RejectReason.NOT_INITIALISED;
        }
        return function == NONE ? RejectReason.UNKNOWN_FUNCTION : RejectReason.NONE;
    }

    public void listFunctions(final long sessionId, final long correlationId, final long cursor) {
        final FunctionTable functions = state.functions;
        final FunctionPage page = new FunctionPage();
        page.reason = reasonOfList();
        fill(
                page,
                functions,
                cursor,
                index ->
                        functions.get(index, FunctionTable.DELETED) == 0
                                && !functions.isPartition(index),
                core.functionService::describe,
                one -> bytesOf(one.settings()));
        page.preface = core.invocationQueries.bookingsOf(page);
        send(page, sessionId, correlationId);
    }

    RejectReason reasonOfList() {
        return state.isInitialised() ? RejectReason.NONE : RejectReason.NOT_INITIALISED;
    }

    /** Fills the page with as many records as fit, starting at the cursor. */
    static <T> void fill(
            final Page<T> page,
            final RecordTable table,
            final long cursor,
            final IntPredicate isShown,
            final IntFunction<T> description,
            final ToIntFunction<T> length) {
        int bytes = PAGE_FIXED_BYTES;
        int index = cursor < 0 || cursor > table.highWater() ? table.highWater() : (int) cursor;
        for (int i = 0; i < MAX_LOOKED_AT && index < table.highWater(); i++, index++) {
            if (table.isLive(index) && isShown.test(index)) {
                final T one = description.apply(index);
                bytes += length.applyAsInt(one);
                if (bytes > PAGE_BYTES) {
                    break;
                }
                page.items.add(one);
            }
        }
        page.nextCursor = index < table.highWater() ? index : NO_MORE;
    }

    private static int bytesOf(final PlacementCommands.FunctionSettings settings) {
        return FUNCTION_FIXED_BYTES
                + Limits.utf8Length(settings.tenant())
                + Limits.utf8Length(settings.name())
                + Limits.utf8Length(settings.code())
                + Limits.utf8Length(settings.labels());
    }

    private int bytesOf(final OperatorPages.WorkerDescription worker) {
        return WORKER_FIXED_BYTES
                + (state.level.has(LevelRule.CPU_LOAD) ? WORKER_CPU_BYTES : 0)
                + Limits.utf8Length(worker.name())
                + Limits.utf8Length(worker.endpoint())
                + Limits.utf8Length(worker.labels());
    }

    public void listWorkers(final long sessionId, final long correlationId, final long cursor) {
        final WorkerPage page = new WorkerPage();
        fill(page, state.workers, cursor, index -> true, this::describe, this::bytesOf);
        send(page, sessionId, correlationId);
    }

    public void listTenants(final long sessionId, final long correlationId, final long cursor) {
        final TenantPage page = new TenantPage();
        page.reason = reasonOfList();
        fill(
                page,
                state.tenants,
                cursor,
                index -> true,
                this::describeTenant,
                tenant ->
                        TENANT_FIXED_BYTES
                                + (state.level.has(LevelRule.FAIR_SHARES) ? TENANT_QUOTA_BYTES : 0)
                                + (state.level.has(LevelRule.MICRO_VMS)
                                        ? TENANT_ISOLATION_BYTES
                                        : 0)
                                + Limits.utf8Length(tenant.name()));
        send(page, sessionId, correlationId);
    }

    private OperatorPages.TenantDescription describeTenant(final int tenant) {
        final TenantTable tenants = state.tenants;
        return new OperatorPages.TenantDescription(
                tenants.get(tenant, TenantTable.NAME),
                tenants.get(tenant, TenantTable.CONCURRENCY_LIMIT),
                tenants.get(tenant, TenantTable.WEIGHT),
                tenants.get(tenant, TenantTable.MAX_QUEUED),
                tenants.inUse(tenant),
                tenants.get(tenant, TenantTable.QUEUED),
                tenants.get(tenant, TenantTable.RESERVED),
                tenants.get(tenant, TenantTable.IN_FLIGHT)
                        - tenants.get(tenant, TenantTable.RESERVED_IN_FLIGHT),
                tenants.get(tenant, TenantTable.MEMORY_QUOTA_MB),
                tenants.get(tenant, TenantTable.CODE_QUOTA_MB),
                tenants.get(tenant, TenantTable.USED_MB),
                tenants.requiresMicroVms(tenant));
    }

    private OperatorPages.WorkerDescription describe(final int worker) {
        final WorkerTable workers = state.workers;
        return new OperatorPages.WorkerDescription(
                state.workerId(worker),
                workers.get(worker, WorkerTable.INCARNATION),
                workers.get(worker, WorkerTable.REGISTRATION_EPOCH),
                state.nowNs() - workers.get(worker, WorkerTable.LAST_HEARD_NS),
                workers.get(worker, WorkerTable.MEMORY_MB),
                workers.get(worker, WorkerTable.USED_MB),
                workers.get(worker, WorkerTable.SANDBOXES),
                workers.get(worker, WorkerTable.BUSY),
                workers.get(worker, WorkerTable.ZONE),
                WorkerState.get((short) workers.get(worker, WorkerTable.STATE)),
                workers.get(worker, WorkerTable.NAME),
                workers.get(worker, WorkerTable.ENDPOINT),
                state.labels.text(workers.get(worker, WorkerTable.LABELS)),
                workers.get(worker, WorkerTable.STARTING),
                workers.get(worker, WorkerTable.START_FAILURES),
                core.startFailures.isSuspect(worker),
                core.workerDrains.isDrained(worker),
                core.workerDrains.remainingNs(worker),
                core.loads.describe(worker));
    }

    // ---- counts

    public OperatorMessages.Status status(final long entries, final long rollingDigest) {
        final ClusterTable cell = state.cell;
        final FleetCounts fleet = state.fleet;
        return new OperatorMessages.Status(
                state.isInitialised(),
                state.nowNs(),
                entries,
                rollingDigest,
                state.functions.size() - state.partitions.size(),
                state.tenants.size(),
                state.clients.size(),
                fleet.workers(WorkerState.ACTIVE) + fleet.workers(WorkerState.DRAINING),
                fleet.workers(WorkerState.DISCONNECTED),
                fleet.workers(WorkerState.DEAD),
                fleet.sandboxes(SandboxState.STARTING),
                state.standing.shown(SandboxState.IDLE),
                state.standing.shown(SandboxState.BUSY),
                fleet.sandboxes(SandboxState.STOPPING),
                fleet.sandboxes(SandboxState.LOST) + fleet.sandboxes(SandboxState.STUCK),
                cell.get(ClusterTable.QUEUED),
                state.standing.inUse(),
                cell.get(ClusterTable.WARM_PLACEMENTS),
                cell.get(ClusterTable.COLD_PLACEMENTS),
                cell.get(ClusterTable.QUEUED_PLACEMENTS),
                cell.get(ClusterTable.REJECTED),
                cell.get(ClusterTable.COMPLETED),
                cell.get(ClusterTable.LOST),
                cell.get(ClusterTable.REPAIRS),
                cell.get(ClusterTable.IGNORED));
    }
}
