package io.berth.client;

import static io.berth.client.AdminNames.checkFunction;
import static io.berth.client.AdminNames.checkName;
import static io.berth.client.AdminNames.checkNewName;

import io.berth.config.JdkAccess;
import io.berth.migration.LevelRule;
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
import io.berth.schemas.protocol.ListFunctionsEncoder;
import io.berth.schemas.protocol.ListHeldCallsEncoder;
import io.berth.schemas.protocol.ListInvocationsEncoder;
import io.berth.schemas.protocol.ListTenantsEncoder;
import io.berth.schemas.protocol.ListWorkersEncoder;
import io.berth.schemas.protocol.MarkDigestEncoder;
import io.berth.schemas.protocol.PageOfInvocationsDecoder;
import io.berth.schemas.protocol.PolicyReplyDecoder;
import io.berth.schemas.protocol.QueryStatusEncoder;
import io.berth.schemas.protocol.RaiseCellEpochEncoder;
import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.RestoreZoneEncoder;
import io.berth.schemas.protocol.SetBookingsEncoder;
import io.berth.schemas.protocol.SetFeatureLevelEncoder;
import io.berth.schemas.protocol.SetLeaseEncoder;
import io.berth.schemas.protocol.SetMaxPayloadEncoder;
import io.berth.schemas.protocol.SetOutageEncoder;
import io.berth.schemas.protocol.SetPerSandboxEncoder;
import io.berth.schemas.protocol.SetPolicyEncoder;
import io.berth.schemas.protocol.SetStoragePolicyEncoder;
import io.berth.schemas.protocol.StatusReplyDecoder;
import io.berth.schemas.protocol.TenantPageDecoder;
import io.berth.schemas.protocol.UndrainWorkerEncoder;
import io.berth.schemas.protocol.WorkerPageDecoder;
import io.berth.wire.NameText;
import io.berth.wire.RecordFields;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A blocking client for administering a cluster, for use by one thread at a time. Each request is
 * retried across leader changes until it gets a response, or fails with an {@link AdminException}
 * at the timeout. The session is reused if requests follow within seconds, and otherwise reopened.
 */
public final class AdminClient implements AutoCloseable {
    /** The maximum number of concurrent calls in one sandbox. */
    public static final int MAX_PER_SANDBOX = 64;

    private static final int DEFAULT_WEIGHT = 1;
    private static final int DEFAULT_TENANT_QUEUE = 100_000;
    private static final int MAX_CELL_EPOCH = 127;
    private static final int MAX_ZONE = 63;

    private final AdminQuestions questions;

    private AdminClient(
            final ClusterHandle cluster, final String aeronDirectoryName, final Duration timeout) {
        this(answers -> new AdminLink(cluster, aeronDirectoryName, answers), timeout);
    }

    AdminClient(final Function<AdminAnswers, AdminChannel> channel, final Duration timeout) {
        questions = new AdminQuestions(channel, timeout);
    }

    /**
     * Creates a client. {@code ingressEndpoints} has the form {@code 0=host:port,1=host:port,…},
     * and {@code timeout} applies to each request, including the time to connect.
     */
    public static AdminClient connect(final String ingressEndpoints, final Duration timeout) {
        return connect(ingressEndpoints, null, timeout);
    }

    /** Creates a client that uses an already running media driver. */
    public static AdminClient connect(
            final String ingressEndpoints,
            final String aeronDirectoryName,
            final Duration timeout) {
        JdkAccess.require();
        return new AdminClient(ClusterHandle.of(ingressEndpoints), aeronDirectoryName, timeout);
    }

    /** Creates a client that logs in with the handle's key. */
    public static AdminClient connect(final ClusterHandle cluster, final Duration timeout) {
        JdkAccess.require();
        return new AdminClient(cluster, null, timeout);
    }

    /**
     * Sets the cluster's initial settings. The reply is ALREADY_EXISTS if it has settings, which an
     * earlier attempt of this same request may have set.
     */
    public AdminReply initialiseCell(final InitialCellSettings settings) {
        final InitialiseCellEncoder message = questions.begin(new InitialiseCellEncoder());
        return questions.command("initialise cell", RecordFields.write(settings, message));
    }

    /**
     * Creates or updates a function. A change that affects its sandboxes creates a new revision. A
     * new name must be valid in every API.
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

        final CreateFunctionEncoder message = questions.begin(new CreateFunctionEncoder());
        return AdminException.deploying(
                settings,
                () -> questions.command("create function", RecordFields.write(settings, message)));
    }

    /**
     * Sets whether a function gets bookings, and revokes those no longer allowed. This creates no
     * revision, and {@link #createFunction} preserves the mode.
     */
    public AdminReply setBookings(final String tenant, final String name, final BookingMode mode) {
        checkName("tenant", tenant);
        checkFunction(name);
        if (mode.value() > BookingMode.OFF.value()) {
            throw new IllegalArgumentException("mode must be AUTO, ON or OFF: " + mode);
        }

        final SetBookingsEncoder message = questions.begin(new SetBookingsEncoder());
        return questions.command("set bookings", message.mode(mode).tenant(tenant).name(name));
    }

    /**
     * Sets how many concurrent calls each sandbox of a function accepts, and replaces sandboxes
     * that have a different limit. {@link #createFunction} preserves the value.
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

        final SetPerSandboxEncoder message = questions.begin(new SetPerSandboxEncoder());
        return questions.command(
                "set calls per sandbox", message.perSandbox(calls).tenant(tenant).name(name));
    }

    /** The feature level in force, which decides what the cluster supports. */
    public int featureLevel() {
        return questions.featureLevel();
    }

    /** Whether the cluster supports bookings, as it does under every leader of this release. */
    public boolean knowsBookings() {
        return LevelRule.BOOKINGS.appliesAt(featureLevel());
    }

    /** Returns the API for the leader's records of recent calls. */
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
        // If a retry finds no function, an earlier attempt has deleted it.
        return reply.reason() == RejectReason.UNKNOWN_FUNCTION && questions.wasRepeated()
                ? new AdminReply(reply.id(), reply.version(), RejectReason.NONE)
                : reply;
    }

    /** Returns all functions. */
    public List<FunctionInfo> listFunctions() {
        return questions.pages(
                "list functions",
                cursor -> questions.begin(new ListFunctionsEncoder()).cursor(cursor),
                FunctionPageDecoder.TEMPLATE_ID);
    }

    /** Returns the function, or null if it does not exist. */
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
     * Creates a tenant or sets its concurrency limit, keeping its weight and queue limit.
     *
     * @param concurrencyLimit the maximum number of invocations in flight.
     */
    public AdminReply setTenant(final String tenant, final long concurrencyLimit) {
        final TenantInfo known = describeTenant(tenant);
        return known == null
                ? setTenant(tenant, concurrencyLimit, DEFAULT_WEIGHT, DEFAULT_TENANT_QUEUE)
                : setTenant(tenant, concurrencyLimit, known.weight(), known.maxQueued());
    }

    /**
     * Creates a tenant or sets its limits. A new name must be valid in every API.
     *
     * @param concurrencyLimit the maximum number of invocations in flight.
     * @param weight its share of freed capacity relative to other tenants, 1 to 10,000.
     * @param maxQueued the maximum number of queued calls across all its functions.
     */
    public AdminReply setTenant(
            final String tenant,
            final long concurrencyLimit,
            final int weight,
            final long maxQueued) {
        return new AdminTenants(this, questions).set(tenant, concurrencyLimit, weight, maxQueued);
    }

    /** Sets limits and quotas in one step. */
    public AdminReply setTenant(
            final String tenant,
            final long concurrencyLimit,
            final int weight,
            final long maxQueued,
            final TenantQuotas quotas) {
        return new AdminTenants(this, questions)
                .set(tenant, concurrencyLimit, weight, maxQueued, quotas);
    }

    /** Sets whether a new or known tenant's code runs only in micro-VMs. */
    public AdminReply requireMicroVms(final String tenant, final boolean areRequired) {
        return new AdminTenants(this, questions).requireMicroVms(tenant, areRequired);
    }

    /** Returns the tenant, or null if it does not exist. */
    public TenantInfo describeTenant(final String tenant) {
        checkName("tenant", tenant);
        return listTenants().stream()
                .filter(known -> known.name().equals(tenant))
                .findFirst()
                .orElse(null);
    }

    /** Returns all tenants. */
    public List<TenantInfo> listTenants() {
        final List<TenantInfo> tenants =
                questions.pages(
                        "list tenants",
                        cursor -> questions.begin(new ListTenantsEncoder()).cursor(cursor),
                        TenantPageDecoder.TEMPLATE_ID);
        tenants.removeIf(tenant -> tenant.name().equals(NameText.CLUSTER_TENANT));
        return tenants;
    }

    /** Returns the current policy. */
    public PolicyInfo policy() {
        final DescribePolicyEncoder message = questions.begin(new DescribePolicyEncoder());
        return questions.info("policy", message, PolicyReplyDecoder.TEMPLATE_ID);
    }

    /** Sets the policy. All nodes apply it at the same Raft log entry. */
    public AdminReply setPolicy(final PolicySettings settings) {
        final SetPolicyEncoder message = questions.begin(new SetPolicyEncoder());
        return questions.command("set policy", RecordFields.write(settings, message));
    }

    /**
     * Sets how long booked calls continue without a leader. A longer lease delays the detection of
     * a dead worker by as much.
     *
     * @param lease from {@link PolicyInfo.Lease#shortestNs} to 30 s.
     */
    public AdminReply setLease(final Duration lease) {

        final SetLeaseEncoder message = questions.begin(new SetLeaseEncoder());
        return questions.command("set the lease", message.leaseNs(lease.toNanos()));
    }

    /** Sets how long standing bookings serve without a leader: 0 to 1 hour. */
    public AdminReply setOutage(final Duration outage) {

        final SetOutageEncoder message = questions.begin(new SetOutageEncoder());
        return questions.command("set the outage policy", message.outageNs(outage.toNanos()));
    }

    /** Sets the payload limit, 0 to 6,291,556 bytes. */
    public AdminReply setMaxPayload(final int length) {

        final SetMaxPayloadEncoder message = questions.begin(new SetMaxPayloadEncoder());
        return questions.command("set the maximum payload size", message.maxPayloadLength(length));
    }

    /** Sets when all nodes take snapshots and how much of the Raft log they keep. */
    public AdminReply setStorage(final StorageSettings settings) {
        final SetStoragePolicyEncoder message = questions.begin(new SetStoragePolicyEncoder());
        return questions.command("set storage", RecordFields.write(settings, message));
    }

    /** Raises the feature level from the next leadership term on. It can never be lowered. */
    public AdminReply setFeatureLevel(final int level) {
        final SetFeatureLevelEncoder message = questions.begin(new SetFeatureLevelEncoder());
        return questions.command("set the feature level", message.featureLevel(level));
    }

    /** Returns all workers. */
    public List<WorkerInfo> listWorkers() {
        return questions.pages(
                "list workers",
                cursor -> questions.begin(new ListWorkersEncoder()).cursor(cursor),
                WorkerPageDecoder.TEMPLATE_ID);
    }

    /**
     * Drains a worker: it gets no new calls, its idle sandboxes stop, and running calls finish.
     *
     * @param deadline when to stop calls that are still running; zero lets them finish.
     */
    public AdminReply drainWorker(final String worker, final Duration deadline) {
        checkName("worker", worker);
        final DrainWorkerEncoder message = questions.begin(new DrainWorkerEncoder());
        return questions.command(
                "drain worker", message.deadlineNs(deadline.toNanos()).worker(worker));
    }

    /**
     * Frees the slots of a worker whose machine is gone, without waiting for timeouts. The reply is
     * WORKER_ID_IN_USE while the worker still sends heartbeats. If it is alive after all, it stops
     * all its sandboxes and registers as a new worker.
     */
    public AdminReply forgetWorker(final String worker) {
        checkName("worker", worker);
        final ForgetWorkerEncoder message = questions.begin(new ForgetWorkerEncoder());
        return questions.command("forget worker", message.worker(worker));
    }

    /** Returns a drained worker to service. */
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

    /** Reverts the evacuation of a zone (0 to 63). Workers drained by name stay drained. */
    public AdminReply restoreZone(final int zone) {
        checkZone(zone);
        final RestoreZoneEncoder message = questions.begin(new RestoreZoneEncoder());
        return questions.command("restore zone", message.zone((short) zone));
    }

    /**
     * Returns all open invocations. Those that start or finish during the listing may be missed.
     */
    public List<InvocationInfo> listInvocations() {
        return questions.pages(
                "list invocations",
                cursor -> questions.begin(new ListInvocationsEncoder()).cursor(cursor),
                PageOfInvocationsDecoder.TEMPLATE_ID);
    }

    /** Returns the clients that are holding calls. */
    public List<HeldCallsInfo> listHeldCalls() {

        return questions.pages(
                "list held calls",
                cursor -> questions.begin(new ListHeldCallsEncoder()).cursor(cursor),
                HeldCallsPageDecoder.TEMPLATE_ID);
    }

    /** Returns the invocation, or null if it has finished or never existed. */
    public InvocationInfo describeInvocation(final long invocationId) {
        final String what = "describe invocation";
        final DescribeInvocationEncoder message = questions.begin(new DescribeInvocationEncoder());
        message.invocationId(invocationId);
        final AdminAnswers.Page<InvocationInfo> page =
                questions.info(what, message, PageOfInvocationsDecoder.TEMPLATE_ID);
        if (page.reason() == RejectReason.NOT_INITIALISED) {
            throw new AdminException(what + ": refused, " + page.reason());
        }
        return page.items().isEmpty() ? null : page.items().get(0);
    }

    /**
     * Cancels an invocation as its client would. A queued one finishes immediately. A placed one
     * stays visible in {@link #describeInvocation} until its worker reports the outcome.
     */
    public AdminReply cancelInvocation(final long invocationId) {
        final CancelInvocationEncoder message = questions.begin(new CancelInvocationEncoder());
        message.invocationId(invocationId);
        final AdminReply reply = questions.command("cancel invocation", message);
        // If a retry finds no invocation, an earlier attempt has cancelled it.
        return reply.reason() == RejectReason.UNKNOWN_INVOCATION && questions.wasRepeated()
                ? new AdminReply(invocationId, 0, RejectReason.NONE)
                : reply;
    }

    /** Returns the counts of the cluster's replicated state. */
    public CellStatus status() {
        final QueryStatusEncoder message = questions.begin(new QueryStatusEncoder());
        return questions.info("status", message, StatusReplyDecoder.TEMPLATE_ID);
    }

    /** Returns the cluster epoch, and any evidence that the state has regressed. */
    public CellEpochInfo cellEpoch() {
        final DescribeCellEpochEncoder message = questions.begin(new DescribeCellEpochEncoder());
        return questions.info("cluster epoch", message, CellEpochReplyDecoder.TEMPLATE_ID);
    }

    /**
     * Raises the cluster epoch, which invalidates all ids and tokens and makes clients and workers
     * register again.
     *
     * @param cellEpoch 1 to 127, higher than any used before: see {@link CellEpochInfo#nextEpoch}.
     * @param settle how long to keep workers out, so that runs unknown to the state can finish.
     * @param ignoreShown whether to allow an epoch at or below one that peers have reported.
     * @return the current epoch; its reason is NONE if the epoch was raised.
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
        // If a retry finds the epoch raised, an earlier attempt has raised it.
        return info.cellEpoch() == cellEpoch && questions.wasRepeated() ? info.done() : info;
    }

    /** Appends a Raft log entry at which every node publishes its position and state digests. */
    public DigestMarkInfo markDigest() {
        final MarkDigestEncoder message = questions.begin(new MarkDigestEncoder());
        return questions.info("mark digest", message, DigestMarkDecoder.TEMPLATE_ID);
    }

    /** Returns the API for published versions and aliases. */
    public AdminVersions versions() {
        return new AdminVersions(this, questions);
    }

    /** Returns the API for the documents of tenants. */
    public AdminDocuments documents() {
        return new AdminDocuments(this, questions);
    }

    /**
     * Runs changes whose audit log entries name an access key in addition to this client's own key.
     *
     * @param accessKeyId the user who requested the changes, or empty.
     */
    public <T> T onBehalfOf(final String accessKeyId, final Supplier<T> changes) {
        questions.onBehalfOf(accessKeyId);
        try {
            return changes.get();
        } finally {
            questions.onBehalfOf("");
        }
    }

    /** Returns the API for keys and their permissions. */
    public AdminKeys keys() {
        return new AdminKeys(questions);
    }

    /**
     * Keeps the cluster session open between requests, so that the next one needs no login. Call it
     * about once a second. It does not wait for the cluster.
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

    /** Returns the commands for the servers of functions. */
    public AdminServers servers() {
        return new AdminServers(questions);
    }
}
