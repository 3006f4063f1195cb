package io.berth.client;

import static io.berth.client.AdminNames.checkFunction;
import static io.berth.client.AdminNames.checkName;
import static io.berth.client.AdminNames.checkNewName;

import io.berth.config.JdkAccess;
import io.berth.schemas.protocol.AdminResultDecoder;
import io.berth.schemas.protocol.BookingMode;
import io.berth.schemas.protocol.BooleanType;
import io.berth.schemas.protocol.CancelInvocationEncoder;
import io.berth.schemas.protocol.CellEpochReplyDecoder;
import io.berth.schemas.protocol.CreateFunctionEncoder;
import io.berth.schemas.protocol.DeleteFunctionEncoder;
import io.berth.schemas.protocol.DescribeCellEpochEncoder;
import io.berth.schemas.protocol.DescribeFunctionEncoder;
import io.berth.schemas.protocol.DescribeInvocationEncoder;
import io.berth.schemas.protocol.DescribePolicyEncoder;
import io.berth.schemas.protocol.DigestMarkDecoder;
import io.berth.schemas.protocol.DrainWorkerEncoder;
import io.berth.schemas.protocol.EvacuateZoneEncoder;
import io.berth.schemas.protocol.ForgetWorkerEncoder;
import io.berth.schemas.protocol.FunctionPageDecoder;
import io.berth.schemas.protocol.HeldCallsPageDecoder;
import io.berth.schemas.protocol.InitialiseCellEncoder;
import io.berth.schemas.protocol.InvocationPageDecoder;
import io.berth.schemas.protocol.ListFunctionsEncoder;
import io.berth.schemas.protocol.ListHeldCallsEncoder;
import io.berth.schemas.protocol.ListInvocationsEncoder;
import io.berth.schemas.protocol.ListTenantsEncoder;
import io.berth.schemas.protocol.ListWorkersEncoder;
import io.berth.schemas.protocol.MarkDigestEncoder;
import io.berth.schemas.protocol.PolicyReplyDecoder;
import io.berth.schemas.protocol.QueryStatusEncoder;
import io.berth.schemas.protocol.RaiseCellEpochEncoder;
import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.RestoreZoneEncoder;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.schemas.protocol.SetBookingsEncoder;
import io.berth.schemas.protocol.SetFeatureLevelEncoder;
import io.berth.schemas.protocol.SetLeaseEncoder;
import io.berth.schemas.protocol.SetMaxPayloadEncoder;
import io.berth.schemas.protocol.SetPerSandboxEncoder;
import io.berth.schemas.protocol.SetPolicyEncoder;
import io.berth.schemas.protocol.SetStoragePolicyEncoder;
import io.berth.schemas.protocol.SetTenantEncoder;
import io.berth.schemas.protocol.StatusReplyDecoder;
import io.berth.schemas.protocol.TenantPageDecoder;
import io.berth.schemas.protocol.UndrainWorkerEncoder;
import io.berth.schemas.protocol.WorkerPageDecoder;
import io.berth.wire.Downgrade;
import io.berth.wire.NameText;
import io.berth.wire.RecordFields;
import io.berth.wire.StructureCheck;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

/**
 * What an operator asks of a cell. Blocking, for one thread at a time. Every question is repeated
 * over changes of leader until it is answered; after the timeout an {@link AdminException} says in
 * one line how far it came. It keeps a cluster session only between questions that follow each
 * other within seconds, and seeks another when it is gone.
 */
public final class AdminClient implements AutoCloseable {
    /** Most calls that a sandbox can take at once. */
    public static final int MAX_PER_SANDBOX = 64;

    private static final int DEFAULT_WEIGHT = 1;
    private static final int DEFAULT_TENANT_QUEUE = 100_000;
    private static final int MAX_CELL_EPOCH = 127;
    private static final int MAX_ZONE = 63;
    private static final AdminReply UNSUPPORTED =
            new AdminReply(0, 0, RejectReason.UNSUPPORTED_VERSION);

    private static final int AUDIT_LEVEL = 3;

    private final AdminQuestions questions;

    private AdminClient(
            final String ingressEndpoints,
            final String aeronDirectoryName,
            final Duration timeout) {
        questions = new AdminQuestions(ingressEndpoints, aeronDirectoryName, timeout);
    }

    /**
     * @param ingressEndpoints {@code 0=host:port,1=host:port,…}.
     * @param timeout of each question, the time to connect included.
     */
    public static AdminClient connect(final String ingressEndpoints, final Duration timeout) {
        return connect(ingressEndpoints, null, timeout);
    }

    /** The same over a running media driver. */
    public static AdminClient connect(
            final String ingressEndpoints,
            final String aeronDirectoryName,
            final Duration timeout) {
        JdkAccess.require();
        return new AdminClient(ingressEndpoints, aeronDirectoryName, timeout);
    }

    /**
     * Sets the initial settings of the cell; ALREADY_EXISTS: it has some, perhaps by a repeat of
     * this very question.
     */
    public AdminReply initialiseCell(final InitialCellSettings settings) {
        final InitialiseCellEncoder message = questions.begin(new InitialiseCellEncoder());
        return questions.command("initialise cell", RecordFields.write(settings, message));
    }

    /**
     * Creates a function or changes it: a new version where a sandbox would differ. A new name must
     * be one that every way of calling can say. UNSUPPORTED_VERSION: a PROCESS below feature level
     * 2.
     */
    public AdminReply createFunction(final FunctionSettings settings) {
        final String tenant = settings.tenant();
        final String name = settings.name();
        checkName("tenant", tenant);
        checkFunction(name);
        checkNewName(
                "tenant",
                tenant,
                NameText.tenantFault(tenant),
                () -> describeTenant(tenant) != null);
        checkNewName(
                "function",
                name,
                NameText.fault(name),
                () -> describeFunction(tenant, name) != null);
        if (settings.kind() == SandboxKind.PROCESS && !knowsBookings()) {
            return UNSUPPORTED;
        }
        final CreateFunctionEncoder message = questions.begin(new CreateFunctionEncoder());
        return questions.command("create function", RecordFields.write(settings, message));
    }

    /**
     * Sets whether a function gets bookings, and ends those that it may not have. It makes no new
     * version, and {@link #createFunction} leaves it as it is. UNSUPPORTED_VERSION: the cell is
     * below feature level 2.
     */
    public AdminReply setBookings(final String tenant, final String name, final BookingMode mode) {
        checkName("tenant", tenant);
        checkFunction(name);
        if (mode.value() > BookingMode.OFF.value()) {
            throw new IllegalArgumentException("mode must be AUTO, ON or OFF: " + mode);
        }
        if (!knowsBookings()) {
            return UNSUPPORTED;
        }
        final SetBookingsEncoder message = questions.begin(new SetBookingsEncoder());
        return questions.command("set bookings", message.mode(mode).tenant(tenant).name(name));
    }

    /**
     * Sets how many calls a sandbox of a function takes at once. Sandboxes with another number are
     * replaced, as by a new version. {@link #createFunction} leaves it as it is.
     * UNSUPPORTED_VERSION: the cell is below feature level 2.
     *
     * @param calls 1 to {@value #MAX_PER_SANDBOX}.
     */
    public AdminReply setPerSandbox(final String tenant, final String name, final int calls) {
        checkName("tenant", tenant);
        checkName("function name", name);
        if (calls < 1 || calls > MAX_PER_SANDBOX) {
            throw new IllegalArgumentException(
                    "calls per sandbox must be 1 to " + MAX_PER_SANDBOX + ": " + calls);
        }
        if (!knowsBookings()) {
            return UNSUPPORTED;
        }

        final SetPerSandboxEncoder message = questions.begin(new SetPerSandboxEncoder());
        return questions.command(
                "set calls per sandbox", message.perSandbox(calls).tenant(tenant).name(name));
    }

    /** The feature level in force, which decides what the cluster supports. */
    public int featureLevel() {
        status();
        return questions.answers.featureLevel;
    }

    /** Whether the cell has feature level 2. Below, it answers no question about bookings. */
    public boolean knowsBookings() {
        return featureLevel() >= 2;
    }

    /** What the leader remembers of calls. */
    public Explanations explain() {
        return new Explanations(questions);
    }

    /** Deletes a function. */
    public AdminReply deleteFunction(final String tenant, final String name) {
        checkName("tenant", tenant);
        checkFunction(name);
        final DeleteFunctionEncoder message = questions.begin(new DeleteFunctionEncoder());
        message.tenant(tenant).name(name);
        final AdminReply reply = questions.command("delete function", message);
        // A repeat finds nothing left to delete: the first copy did it.
        return reply.reason() == RejectReason.UNKNOWN_FUNCTION && questions.wasRepeated()
                ? new AdminReply(reply.id(), reply.version(), RejectReason.NONE)
                : reply;
    }

    /** Every function, page by page. */
    public List<FunctionInfo> listFunctions() {
        return questions.pages(
                "list functions",
                cursor -> questions.begin(new ListFunctionsEncoder()).cursor(cursor),
                FunctionPageDecoder.TEMPLATE_ID);
    }

    /** The function, null: there is none of that name. */
    public FunctionInfo describeFunction(final String tenant, final String name) {
        checkName("tenant", tenant);
        checkFunction(name);
        final DescribeFunctionEncoder message = questions.begin(new DescribeFunctionEncoder());
        message.tenant(tenant).name(name);
        final String what = "describe function";
        final Object answer = questions.ask(what, message, FunctionPageDecoder.TEMPLATE_ID);
        if (answer instanceof final AdminReply reply && isNoSuchFunction(reply.reason())) {
            return null;
        }
        final AdminAnswers.Page<FunctionInfo> page = AdminQuestions.accepted(what, answer);
        return page.items().isEmpty() ? null : page.items().get(0);
    }

    /**
     * Creates a tenant or sets its limit; its weight and the bound of its queue stay as they are.
     *
     * @param concurrencyLimit most invocations in flight.
     */
    public AdminReply setTenant(final String tenant, final long concurrencyLimit) {
        final TenantInfo known = describeTenant(tenant);
        return known == null
                ? setTenant(tenant, concurrencyLimit, DEFAULT_WEIGHT, DEFAULT_TENANT_QUEUE)
                : setTenant(tenant, concurrencyLimit, known.weight(), known.maxQueued());
    }

    /**
     * Creates a tenant or sets its limits. A new name must be one that every way of calling can
     * say.
     *
     * @param concurrencyLimit most invocations in flight.
     * @param weight share of freed capacity against other tenants, 1 to 10,000.
     * @param maxQueued bound of what waits over all its functions.
     */
    public AdminReply setTenant(
            final String tenant,
            final long concurrencyLimit,
            final int weight,
            final long maxQueued) {
        final SetTenantEncoder message = tenantMessage(tenant, concurrencyLimit, weight, maxQueued);
        // The form of version 2 leaves the quotas as they are, and every feature level reads it.
        final int length =
                new Downgrade(StructureCheck.protocol()).to(2, questions.buffer, message.limit());
        return (AdminReply) questions.ask("set tenant", length, AdminResultDecoder.TEMPLATE_ID);
    }

    /**
     * Sets limits and quotas in one step. Below feature level 3, the reply is UNSUPPORTED_VERSION.
     */
    public AdminReply setTenant(
            final String tenant,
            final long concurrencyLimit,
            final int weight,
            final long maxQueued,
            final TenantQuotas quotas) {
        if (featureLevel() < 3) {
            return UNSUPPORTED;
        }
        return questions.command(
                "set tenant",
                tenantMessage(tenant, concurrencyLimit, weight, maxQueued)
                        .memoryQuotaMb(quotas.memoryMb())
                        .codeQuotaMb(quotas.codeMb()));
    }

    private SetTenantEncoder tenantMessage(
            final String tenant,
            final long concurrencyLimit,
            final int weight,
            final long maxQueued) {
        checkName("tenant", tenant);
        checkNewName(
                "tenant",
                tenant,
                NameText.tenantFault(tenant),
                () -> describeTenant(tenant) != null);
        final SetTenantEncoder message = questions.begin(new SetTenantEncoder());
        message.concurrencyLimit(concurrencyLimit)
                .weight(weight)
                .maxQueued(maxQueued)
                .tenant(tenant);
        return message;
    }

    /** The tenant, null: there is none of that name. */
    public TenantInfo describeTenant(final String tenant) {
        checkName("tenant", tenant);
        return listTenants().stream()
                .filter(known -> known.name().equals(tenant))
                .findFirst()
                .orElse(null);
    }

    /** Every tenant, page by page. */
    public List<TenantInfo> listTenants() {
        return questions.pages(
                "list tenants",
                cursor -> questions.begin(new ListTenantsEncoder()).cursor(cursor),
                TenantPageDecoder.TEMPLATE_ID);
    }

    /** The policy in force. */
    public PolicyInfo policy() {
        final DescribePolicyEncoder message = questions.begin(new DescribePolicyEncoder());
        return questions.info("policy", message, PolicyReplyDecoder.TEMPLATE_ID);
    }

    /** Sets the policy, on all nodes at one entry of the log. */
    public AdminReply setPolicy(final PolicySettings settings) {
        final SetPolicyEncoder message = questions.begin(new SetPolicyEncoder());
        return questions.command("set policy", RecordFields.write(settings, message));
    }

    /**
     * Sets how long booked calls go on without a leader. The death of a worker is noticed as much
     * later. UNSUPPORTED_VERSION: the cell is below feature level 2.
     *
     * @param lease from {@link PolicyInfo.Lease#shortestNs} to 30 s.
     */
    public AdminReply setLease(final Duration lease) {
        if (!knowsBookings()) {
            return UNSUPPORTED;
        }
        final SetLeaseEncoder message = questions.begin(new SetLeaseEncoder());
        return questions.command("set the lease", message.leaseNs(lease.toNanos()));
    }

    /**
     * Sets the longest payload, 0 to 6,291,556 bytes. UNSUPPORTED_VERSION: below feature level 2.
     */
    public AdminReply setMaxPayload(final int length) {
        if (!knowsBookings()) {
            return UNSUPPORTED;
        }
        final SetMaxPayloadEncoder message = questions.begin(new SetMaxPayloadEncoder());
        return questions.command("set the maximum payload size", message.maxPayloadLength(length));
    }

    /** Sets when snapshots are taken and what of the log is kept, on all nodes. */
    public AdminReply setStorage(final StorageSettings settings) {
        final SetStoragePolicyEncoder message = questions.begin(new SetStoragePolicyEncoder());
        return questions.command("set storage", RecordFields.write(settings, message));
    }

    /** Sets what the cell decides by from the next term on; it never goes back. */
    public AdminReply setFeatureLevel(final int level) {
        final SetFeatureLevelEncoder message = questions.begin(new SetFeatureLevelEncoder());
        return questions.command("set the feature level", message.featureLevel(level));
    }

    /** Every worker, page by page. */
    public List<WorkerInfo> listWorkers() {
        return questions.pages(
                "list workers",
                cursor -> questions.begin(new ListWorkersEncoder()).cursor(cursor),
                WorkerPageDecoder.TEMPLATE_ID);
    }

    /**
     * Takes a worker out of use: nothing new is placed there, idle sandboxes stop, runs finish.
     *
     * @param deadline what still runs then is stopped; zero: it may finish.
     */
    public AdminReply drainWorker(final String worker, final Duration deadline) {
        checkName("worker", worker);
        final DrainWorkerEncoder message = questions.begin(new DrainWorkerEncoder());
        return questions.command(
                "drain worker", message.deadlineNs(deadline.toNanos()).worker(worker));
    }

    /**
     * For a worker whose machine is gone: what it held is free at once. Refused with
     * WORKER_ID_IN_USE while the worker is heard of. Where one lives all the same, it stops all and
     * comes back as a new one.
     */
    public AdminReply forgetWorker(final String worker) {
        checkName("worker", worker);
        final ForgetWorkerEncoder message = questions.begin(new ForgetWorkerEncoder());
        return questions.command("forget worker", message.worker(worker));
    }

    /** Takes a drain back. */
    public AdminReply undrainWorker(final String worker) {
        checkName("worker", worker);
        final UndrainWorkerEncoder message = questions.begin(new UndrainWorkerEncoder());
        return questions.command("undrain worker", message.worker(worker));
    }

    /**
     * Drains every worker of a zone, and those that register there later.
     *
     * @param zone 0 to 63.
     * @param deadline as in {@link #drainWorker}.
     */
    public AdminReply evacuateZone(final int zone, final Duration deadline) {
        checkZone(zone);
        final EvacuateZoneEncoder message = questions.begin(new EvacuateZoneEncoder());
        message.deadlineNs(deadline.toNanos()).zone((short) zone);
        return questions.command("evacuate zone", message);
    }

    /** Takes an evacuation back; workers drained by name stay drained. @param zone 0 to 63. */
    public AdminReply restoreZone(final int zone) {
        checkZone(zone);
        final RestoreZoneEncoder message = questions.begin(new RestoreZoneEncoder());
        return questions.command("restore zone", message.zone((short) zone));
    }

    /** Every open invocation, page by page; those that come and go meanwhile may be missed. */
    public List<InvocationInfo> listInvocations() {
        return questions.pages(
                "list invocations",
                cursor -> questions.begin(new ListInvocationsEncoder()).cursor(cursor),
                InvocationPageDecoder.TEMPLATE_ID);
    }

    /** Every client that holds calls back, page by page; none below feature level 2. */
    public List<HeldCallsInfo> listHeldCalls() {
        if (!knowsBookings()) {
            return List.of();
        }
        return questions.pages(
                "list held calls",
                cursor -> questions.begin(new ListHeldCallsEncoder()).cursor(cursor),
                HeldCallsPageDecoder.TEMPLATE_ID);
    }

    /** The invocation, null: it has ended, or never was. */
    public InvocationInfo describeInvocation(final long invocationId) {
        final String what = "describe invocation";
        final DescribeInvocationEncoder message = questions.begin(new DescribeInvocationEncoder());
        message.invocationId(invocationId);
        final AdminAnswers.Page<InvocationInfo> page =
                questions.info(what, message, InvocationPageDecoder.TEMPLATE_ID);
        if (page.reason() == RejectReason.NOT_INITIALISED) {
            throw new AdminException(what + ": refused, " + page.reason());
        }
        return page.items().isEmpty() ? null : page.items().get(0);
    }

    /**
     * Ends an open invocation as its client's cancel would: what waits at once; of what is placed
     * the worker decides, and {@link #describeInvocation} shows it until then.
     */
    public AdminReply cancelInvocation(final long invocationId) {
        final CancelInvocationEncoder message = questions.begin(new CancelInvocationEncoder());
        message.invocationId(invocationId);
        final AdminReply reply = questions.command("cancel invocation", message);
        // A repeat finds what waited no more: the first copy ended it.
        return reply.reason() == RejectReason.UNKNOWN_INVOCATION && questions.wasRepeated()
                ? new AdminReply(invocationId, 0, RejectReason.NONE)
                : reply;
    }

    /** Counts of the state. */
    public CellStatus status() {
        final QueryStatusEncoder message = questions.begin(new QueryStatusEncoder());
        return questions.info("status", message, StatusReplyDecoder.TEMPLATE_ID);
    }

    /** The cell epoch and what speaks against it. */
    public CellEpochInfo cellEpoch() {
        final DescribeCellEpochEncoder message = questions.begin(new DescribeCellEpochEncoder());
        return questions.info("cluster epoch", message, CellEpochReplyDecoder.TEMPLATE_ID);
    }

    /**
     * Ends every id and token of the cell epoch in force: clients and workers start anew under
     * another one.
     *
     * @param cellEpoch 1 to 127, above every one that was used: {@link CellEpochInfo#nextEpoch}.
     * @param settle no worker is let in for so long, so that runs that the state does not know of
     *     are over.
     * @param ignoreShown whether it may be at or below epochs that peers have shown.
     * @return what is in force now; its reason says whether it was raised.
     */
    public CellEpochInfo raiseCellEpoch(
            final int cellEpoch, final Duration settle, final boolean ignoreShown) {
        if (cellEpoch < 1 || cellEpoch > MAX_CELL_EPOCH) {
            throw new IllegalArgumentException(
                    "cluster epoch must be 1 to " + MAX_CELL_EPOCH + ": " + cellEpoch);
        }
        final RaiseCellEpochEncoder message = questions.begin(new RaiseCellEpochEncoder());
        message.settleNs(settle.toNanos())
                .cellEpoch(cellEpoch)
                .ignoreShown(ignoreShown ? BooleanType.TRUE : BooleanType.FALSE);
        final CellEpochInfo info =
                questions.info(
                        "raise the cluster epoch", message, CellEpochReplyDecoder.TEMPLATE_ID);
        // A repeat finds it raised: the first copy did it.
        return info.cellEpoch() == cellEpoch && questions.wasRepeated() ? info.done() : info;
    }

    /** Marks an entry of the log, on which every node publishes position and both digests. */
    public DigestMarkInfo markDigest() {
        final MarkDigestEncoder message = questions.begin(new MarkDigestEncoder());
        return questions.info("mark digest", message, DigestMarkDecoder.TEMPLATE_ID);
    }

    /** Published versions and aliases. */
    public AdminVersions versions() {
        return new AdminVersions(this, questions);
    }

    /**
     * Makes changes whose entries in the audit log name an access key beside this client's own key.
     * Below feature level 3 there is no audit log, and the changes are just made.
     *
     * @param accessKeyId who has asked for the changes; empty for nobody.
     */
    public <T> T onBehalfOf(final String accessKeyId, final Supplier<T> changes) {
        if (!accessKeyId.isEmpty()
                && (questions.answers.featureLevel >= AUDIT_LEVEL
                        || featureLevel() >= AUDIT_LEVEL)) {
            questions.onBehalfOf(accessKeyId);
        }
        try {
            return changes.get();
        } finally {
            questions.onBehalfOf("");
        }
    }

    /** Who may do what. */
    public AdminKeys keys() {
        return new AdminKeys(this, questions);
    }

    /**
     * Keeps the cluster session open between questions, so that the next one needs no login. Call
     * it about once a second. It does not wait for the cluster.
     */
    public void keepAlive() {
        questions.keepAlive();
    }

    @Override
    public void close() {
        questions.close();
    }

    private static boolean isNoSuchFunction(final RejectReason reason) {
        return reason == RejectReason.UNKNOWN_FUNCTION || reason == RejectReason.UNKNOWN_TENANT;
    }

    private static void checkZone(final int zone) {
        if (zone < 0 || zone > MAX_ZONE) {
            throw new IllegalArgumentException("zone must be 0 to " + MAX_ZONE + ": " + zone);
        }
    }
}
