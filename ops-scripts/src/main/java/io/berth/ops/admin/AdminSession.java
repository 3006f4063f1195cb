package io.berth.ops.admin;

import io.berth.aws.FunctionName;
import io.berth.catalog.Admin;
import io.berth.catalog.Catalog;
import io.berth.catalog.SiteCatalog;
import io.berth.client.AdminClient;
import io.berth.client.AdminException;
import io.berth.client.AdminKeys;
import io.berth.client.AdminReply;
import io.berth.client.CallId;
import io.berth.client.CellEpochInfo;
import io.berth.client.CellStatus;
import io.berth.client.ClusterHandle;
import io.berth.client.DigestMarkInfo;
import io.berth.client.ExplainedCall;
import io.berth.client.FunctionInfo;
import io.berth.client.FunctionSettings;
import io.berth.client.FunctionVersions;
import io.berth.client.Handovers;
import io.berth.client.HeldCallsInfo;
import io.berth.client.InvocationInfo;
import io.berth.client.PolicyInfo;
import io.berth.client.PolicySettings;
import io.berth.client.StorageSettings;
import io.berth.client.TenantInfo;
import io.berth.client.TenantQuotas;
import io.berth.client.WorkerInfo;
import io.berth.errors.Failure;
import io.berth.errors.UserError;
import io.berth.schemas.protocol.BookingMode;
import io.berth.schemas.protocol.RejectReason;
import io.berth.wire.KeyOrder;
import io.berth.wire.Qualifier;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Sends an operator's requests to a cluster. Each method blocks until the response arrives, and
 * throws {@link Failure} on timeout or rejection. Not thread safe.
 */
public class AdminSession implements Admin, AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final AdminClient client;
    private final ClusterHandle cluster;
    private final Duration timeout;
    private Catalog catalog;
    private Consumer<String> warnings = line -> {};

    /** The client may be null in tests that override the requests. */
    public AdminSession(
            final AdminClient client, final ClusterHandle cluster, final Duration timeout) {
        this.cluster = cluster;
        this.timeout = timeout;
        this.client = client;
    }

    /** Connects to a cluster, with a timeout of 20 s for each request. */
    public static AdminSession connect(final ClusterHandle cluster) {
        return connect(cluster, TIMEOUT);
    }

    /** Connects to a cluster. The timeout applies to each request. */
    public static AdminSession connect(final ClusterHandle cluster, final Duration timeout) {
        return asking(
                "connect",
                () -> new AdminSession(AdminClient.connect(cluster, timeout), cluster, timeout));
    }

    /** Returns the cluster's catalog, which is usable while this session is open. */
    public Catalog catalog(final Consumer<String> warnings) {
        if (catalog == null) {
            catalog =
                    new Catalog(this, cluster, timeout, false, line -> this.warnings.accept(line));
        }
        this.warnings = warnings;
        return catalog;
    }

    public SiteCatalog sites() {
        return new SiteCatalog(catalog(warnings).storage, false);
    }

    /** Splits {@code NAME:QUALIFIER}, unless a function has that whole name. */
    public FunctionName nameOf(final String tenant, final String name) {
        final FunctionVersions owner = ownerOf(tenant, name);
        return owner == null
                ? new FunctionName(tenant, name)
                : new FunctionName(tenant, owner.name())
                        .withQualifier(owner.findQualified(name).name());
    }

    @Override
    public <T> T ask(final Function<AdminClient, T> request) {
        return ask("complete the request", request);
    }

    /** Deletes a function of a drill, which has no event settings. */
    public void deleteFunction(final String tenant, final String name) {
        order("delete function " + tenant + "/" + name, () -> client.deleteFunction(tenant, name));
    }

    /** Creates or changes a function. Returns its revision, which is new if sandboxes change. */
    public int createFunction(final FunctionSettings settings) {
        checkNoVersion(settings);
        return order(
                        "create function " + settings.tenant() + "/" + settings.name(),
                        () -> client.createFunction(settings))
                .version();
    }

    /** Sets the number of concurrent calls per sandbox. */
    public void setPerSandbox(final String tenant, final String name, final int calls) {
        order(
                "set calls per sandbox of " + tenant + "/" + name,
                () -> client.setPerSandbox(tenant, name, calls));
    }

    public void setBookings(final String tenant, final String name, final BookingMode mode) {
        order(
                "set bookings of " + tenant + "/" + name,
                () -> client.setBookings(tenant, name, mode));
    }

    /** Throws if the cluster's feature level is below the one that a feature needs. */
    public void requireLevel(final int level, final String feature) {
        if (asking("get the status", client::featureLevel) < level) {
            throw new Failure(
                    feature + " needs feature level " + level + ": see berth cluster status");
        }
    }

    public FunctionVersions versions(final String tenant, final String name) {
        final FunctionVersions read =
                asking("list versions", () -> client.versions().read(tenant, name));
        if (!read.exists()) {
            throw new Failure(noFunction(tenant, name));
        }
        return read;
    }

    /** Returns the function that owns this version or alias, or null if the name is neither. */
    public FunctionVersions ownerOf(final String tenant, final String name) {
        final int colon = name.lastIndexOf(':');
        final FunctionInfo base =
                colon < 1 || name.endsWith(Qualifier.LATEST)
                        ? null
                        : findFunction(tenant, name.substring(0, colon));
        if (base == null || ownerOf(tenant, base.settings().name()) != null) {

            return null;
        }
        final FunctionVersions read = versions(tenant, base.settings().name());
        return read.findQualified(name) == null ? null : read;
    }

    /** Rejects changes to a published version, with a clearer message than the cluster's. */
    private void checkNoVersion(final FunctionSettings wanted) {
        final FunctionVersions owner = ownerOf(wanted.tenant(), wanted.name());
        if (owner != null
                && !wanted.equals(
                        describeFunction(wanted.tenant(), wanted.name())
                                .settings()
                                .with(
                                        s ->
                                                s.provisionedConcurrency =
                                                        wanted.provisionedConcurrency()))) {
            throw new Failure(
                    "a published version takes only 'set --provisioned': change "
                            + owner.name()
                            + ", and publish again");
        }
    }

    /** Returns the function, or null if it does not exist. */
    public FunctionInfo findFunction(final String tenant, final String name) {
        return asking("describe function", () -> client.describeFunction(tenant, name));
    }

    /** Returns the error for an unknown function, suggesting --tenant if its name has a '/'. */
    public static String noFunction(final String tenant, final String name) {
        final String text = "no function " + tenant + "/" + name;
        final int slash = name.indexOf('/');
        if (slash < 1 || slash == name.length() - 1) {
            return text;
        }
        return "%s; did you mean '%s --tenant %s'?"
                .formatted(text, name.substring(slash + 1), name.substring(0, slash));
    }

    /** Returns the function, or throws if it does not exist. */
    public FunctionInfo describeFunction(final String tenant, final String name) {
        final FunctionInfo found = findFunction(tenant, name);
        if (found == null) {
            throw new Failure(
                    ownerOf(tenant, name) == null
                            ? noFunction(tenant, name)
                            : tenant + "/" + name + " is an alias: see 'berth functions alias'");
        }
        return found;
    }

    public List<FunctionInfo> listFunctions() {
        return asking("list functions", client::listFunctions);
    }

    public List<WorkerInfo> listWorkers() {
        return asking("list workers", client::listWorkers);
    }

    /** Sets a tenant's concurrency limit and keeps its other limits. */
    public void setTenant(final String tenant, final int concurrencyLimit) {
        order("set tenant " + tenant, () -> client.setTenant(tenant, concurrencyLimit));
    }

    /** Creates a tenant or sets its limits. */
    public void setTenant(
            final String tenant,
            final long concurrencyLimit,
            final int weight,
            final long maxQueued) {
        order(
                "set tenant " + tenant,
                () -> client.setTenant(tenant, concurrencyLimit, weight, maxQueued));
    }

    /** Creates a tenant or sets its limits and quotas. */
    public void setTenant(
            final String tenant,
            final long concurrencyLimit,
            final int weight,
            final long maxQueued,
            final TenantQuotas quotas) {
        order(
                "set tenant " + tenant,
                () -> client.setTenant(tenant, concurrencyLimit, weight, maxQueued, quotas));
    }

    public void requireMicroVms(final String tenant, final boolean areRequired) {
        order(
                "set the isolation of tenant " + tenant,
                () -> client.requireMicroVms(tenant, areRequired));
    }

    public List<TenantInfo> listTenants() {
        return asking("list tenants", client::listTenants);
    }

    public PolicyInfo policy() {
        return asking("get the policy", client::policy);
    }

    public void setPolicy(final PolicySettings settings) {
        order("set the policy", () -> client.setPolicy(settings));
    }

    /** Sets the maximum payload size in bytes. */
    public void setMaxPayload(final int length) {
        order("set the maximum payload size", () -> client.setMaxPayload(length));
    }

    public void setLease(final Duration lease) {
        order("set the lease", () -> client.setLease(lease));
    }

    public void setOutage(final Duration outage) {
        order("set the outage policy", () -> client.setOutage(outage));
    }

    /** Sets when snapshots are taken and how much of the Raft log is kept. */
    public void setStorage(final StorageSettings settings) {
        order("set the policy", () -> client.setStorage(settings));
    }

    /** Sets the feature level, which takes effect with the next leadership term. */
    public void setFeatureLevel(final int level) {
        order("set the feature level", () -> client.setFeatureLevel(level));
    }

    /** Drains a worker. A zero deadline lets running calls finish. */
    public void drainWorker(final String worker, final Duration deadline) {
        new Handovers(this)
                .ofAllFunctions(
                        () ->
                                order(
                                        "drain worker " + worker,
                                        () -> client.drainWorker(worker, deadline)));
    }

    public void forgetWorker(final String worker) {
        final String what = "forget worker " + worker;
        final AdminReply reply = asking(what, () -> client.forgetWorker(worker));
        if (reply.reason() == RejectReason.WORKER_ID_IN_USE) {
            final boolean hasMoved =
                    listWorkers().stream().filter(one -> one.name().equals(worker)).count() > 1;
            throw new UserError(
                    (hasMoved
                                    ? "worker %s runs again at another address; its dead process leaves the list when the timeouts of its calls have passed"
                                    : "worker %s is still sending heartbeats: stop its process, or take it out of use with 'berth workers drain'")
                            .formatted(worker));
        }
        check(what, reply);
    }

    public void undrainWorker(final String worker) {
        order("undrain worker " + worker, () -> client.undrainWorker(worker));
    }

    /** Drains all workers of a zone. A zero deadline lets running calls finish. */
    public void evacuateZone(final int zone, final Duration deadline) {
        new Handovers(this)
                .ofAllFunctions(
                        () ->
                                order(
                                        "evacuate zone " + zone,
                                        () -> client.evacuateZone(zone, deadline)));
    }

    /** Ends the evacuation of a zone. */
    public void restoreZone(final int zone) {
        order("restore zone " + zone, () -> client.restoreZone(zone));
    }

    public List<InvocationInfo> listInvocations() {
        return asking("list invocations", client::listInvocations);
    }

    /** Lists the clients that queue calls locally, with the number of such calls. */
    public List<HeldCallsInfo> listHeldCalls() {
        return asking("list held calls", client::listHeldCalls);
    }

    /** Returns an open invocation, or null if it has finished or never existed. */
    public InvocationInfo describeInvocation(final long invocationId) {
        return asking("describe the invocation", () -> client.describeInvocation(invocationId));
    }

    /** Returns the leader's record of a call, or null if it has none. */
    public ExplainedCall explain(final CallId id) {
        return asking("explain the call", () -> client.explain().ofCall(id));
    }

    /** Returns a function's recent calls and rejections, or null if it does not exist. */
    public List<ExplainedCall> explain(final String tenant, final String name) {
        return asking("explain the function", () -> client.explain().ofFunction(tenant, name));
    }

    /** Cancels an invocation. Returns false if it is not open. */
    public boolean cancelInvocation(final long invocationId) {
        final String what = "cancel the invocation";
        final AdminReply reply = asking(what, () -> client.cancelInvocation(invocationId));
        if (reply.reason() == RejectReason.UNKNOWN_INVOCATION) {
            return false;
        }
        check(what, reply);
        return true;
    }

    public AdminKeys.Listing listKeys() {
        return asking("list keys", () -> client.keys().list());
    }

    public void changeKeys(final KeyOrder order) {
        asking(
                "change keys",
                () -> {
                    client.keys().change(order);
                    return order;
                });
    }

    /** Sends any request. {@code what} completes the phrase "cannot …" in an error message. */
    public <T> T ask(final String what, final Function<AdminClient, T> request) {
        return asking(what, () -> request.apply(client));
    }

    /** Returns only this tenant, or if it is null, the sorted names of all tenants. */
    public List<String> tenantsOr(final String only) {
        return only != null
                ? List.of(only)
                : listTenants().stream().map(TenantInfo::name).sorted().toList();
    }

    public CellStatus status() {
        return asking("get the status", client::status);
    }

    /** Makes all nodes publish their state digests at one log position. Returns the leader's. */
    public DigestMarkInfo markDigest() {
        return asking("compare the nodes' state", client::markDigest);
    }

    /** Returns the cluster epoch and any evidence that the state has regressed. */
    public CellEpochInfo cellEpoch() {
        return asking("get the cluster epoch", client::cellEpoch);
    }

    /**
     * Raises the cluster epoch, which invalidates all IDs and tokens issued so far. Returns the
     * resulting epoch, with a reason if the request was rejected.
     */
    public CellEpochInfo raiseCellEpoch(
            final int cellEpoch, final Duration settle, final boolean ignoreShown) {
        return asking(
                "raise the cluster epoch",
                () -> client.raiseCellEpoch(cellEpoch, settle, ignoreShown));
    }

    @Override
    public void close() {
        client.close();
    }

    /** Sends a request and throws if the cluster rejects it. */
    private static AdminReply order(final String what, final Supplier<AdminReply> question) {
        return check(what, asking(what, question));
    }

    private static AdminReply check(final String what, final AdminReply reply) {
        if (reply.reason() == RejectReason.UNSUPPORTED_VERSION) {
            throw new Failure(
                    "cannot "
                            + what
                            + ": the cluster needs a higher feature level, see berth cluster status");
        }
        if (!reply.isDone()) {
            throw new Failure("cannot " + what + ": " + reply.reason());
        }
        return reply;
    }

    private static <T> T asking(final String what, final Supplier<T> question) {
        try {
            return question.get();
        } catch (final AdminException ex) {
            throw new Failure("cannot " + what + ": " + ex.getMessage(), ex);
        } catch (final IllegalArgumentException ex) {
            throw new UserError("cannot " + what + ": " + ex.getMessage(), ex);
        }
    }
}
