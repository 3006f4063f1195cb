package io.berth.proof.soak;

import io.berth.client.ClusterHandle;
import io.berth.client.FunctionSettings;
import io.berth.client.InvokeClientContext;
import io.berth.concurrent.Await;
import io.berth.errors.Errors;
import io.berth.errors.UserError;
import io.berth.front.access.LoopbackAuthenticator;
import io.berth.history.CheckerSettings;
import io.berth.history.HistoryChecker;
import io.berth.history.HistoryReport;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.local.ClusterHistory;
import io.berth.ops.local.ClusterStarter;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalClusterContext;
import io.berth.ops.local.LocalProcess;
import io.berth.ops.output.ProgressLine;
import io.berth.proof.failover.ElectionTimer;
import io.berth.proof.harness.Harness;
import io.berth.proof.harness.RecordedLimits;
import io.berth.proof.load.BackgroundLoad;
import io.berth.proof.load.ClientLoadTarget;
import io.berth.proof.load.EchoCalls;
import io.berth.proof.load.EchoScript;
import io.berth.proof.load.FunctionMix;
import io.berth.proof.load.HttpLoadTarget;
import io.berth.proof.load.LoadTarget;
import io.berth.proof.load.PlacementGap;
import io.berth.proof.watch.GcLog;
import io.berth.proof.watch.ResourceWatch;
import io.berth.proof.watch.WatchedProcess;
import io.berth.worker.history.HistoryException;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import java.io.File;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/** Runs a soak test and watches the processes if the cluster is local. */
public final class SoakTool extends Harness {
    private static final String TENANT = "berth-soak";
    private static final int TENANT_CONCURRENCY = 100_000;
    private static final int MEMORY_MB = 32;
    private static final int PROCESS_MEMORY_MB = 128;
    private static final int CONNECTIONS = 512;

    /** Processes use real memory, so workers get the limit of {@code berth cluster start}. */
    private static final int WORKER_MEMORY_MB = 8_192;

    private static final int MAX_QUEUED = 100_000;
    private static final long TIMEOUT_ROOM_NS = 10_000_000_000L;
    private static final long SHORTEST_KEEP_ALIVE_NS = 1_000_000;

    /** The keep-alive of the functions for cold calls, well below the time between their calls. */
    private static final Duration COLD_KEEP_ALIVE = Duration.ofSeconds(1);

    private static final int COLD_DISTANCE_S = 5;
    private static final Duration SETTLE_LIMIT = Duration.ofSeconds(20);
    private static final Duration CLOSE_LIMIT = Duration.ofSeconds(30);

    private final SoakSettings settings;
    private final LocalCluster running;
    private final ProgressLine progress;

    /** {@code running} is the local cluster to watch, or null if it is remote or not started. */
    public SoakTool(
            final SoakSettings settings, final LocalCluster running, final ProgressLine progress) {
        super(progress::event, running);
        this.settings = settings;
        this.running = running;
        this.progress = progress;
    }

    /** Returns how many functions are needed so that each cold call finds its sandbox expired. */
    public static int coldFunctions(final double peakRate, final double coldRatio) {
        return coldRatio <= 0
                ? 0
                : Math.max(1, (int) Math.ceil(peakRate * coldRatio * COLD_DISTANCE_S));
    }

    /** Runs the soak test on a new local cluster, which stops when this tool is closed. */
    public SoakResult runOnOwn(final LocalClusterContext context, final Duration connectTimeout) {
        if (settings.history() != null) {
            context.workerProperty(
                    "berth.worker.history.dir",
                    settings.history().toAbsolutePath().normalize().toString());
        }
        if (settings.script() == null) {
            context.workersHaveRoom();
        } else {
            context.workerMemoryMb(WORKER_MEMORY_MB)
                    .frontEnds(1)
                    .separate(false)
                    // A call is lost if it is sent just as its connection is closed for idleness.
                    .frontEndProperty("berth.front.idle.timeout", "24h");
            if (!new InvokeClientContext().bookings()) {
                context.frontEndJvmOption("-D" + InvokeClientContext.BOOKINGS + "=off");
            }
        }
        final LocalCluster cluster = start(context, ClusterStarter.WARM_UP);
        supervise();
        try (AdminSession cell = AdminSession.connect(cluster.handle(), connectTimeout)) {
            return run(cluster.handle(), connectTimeout, cell, new ArrayList<>(), cluster);
        }
    }

    /** Runs the soak test on an existing cluster, and deletes its functions afterwards. */
    public SoakResult run(final ClusterHandle handle, final Duration connectTimeout) {
        final List<FunctionSettings> created = new ArrayList<>();
        final CountDownLatch done = new CountDownLatch(1);
        own(() -> awaitEnd(done));
        // A test of a deployed function changes nothing, so it needs no operator's key.
        try (AdminSession cell =
                settings.own() == null ? AdminSession.connect(handle, connectTimeout) : null) {
            try {
                return run(handle, connectTimeout, cell, created, running);
            } finally {
                progress.clear();
                created.forEach(
                        function -> cell.deleteFunction(function.tenant(), function.name()));
            }
        } finally {
            done.countDown();
        }
    }

    private void awaitEnd(final CountDownLatch done) {
        if (!Await.until(CLOSE_LIMIT, () -> done.getCount() == 0)) {
            step("the soak did not stop in time; its functions may not have been deleted");
        }
    }

    /** Adds the new functions to {@code created}. {@code cluster} is null for a remote cluster. */
    private SoakResult run(
            final ClusterHandle handle,
            final Duration connectTimeout,
            final AdminSession cell,
            final List<FunctionSettings> created,
            final LocalCluster cluster) {
        final SoakTail tail = new SoakTail(settings.slow());
        try (ClusterHistory history = new ClusterHistory(settings.history(), Stream::empty);
                StallMeter stalls = new StallMeter(tail.pauses);
                ElectionTimer elections = cluster == null ? null : timerOf(cluster, tail.pauses)) {
            if (settings.own() == null) {
                create(cell, created);
                RecordedLimits.inForce(history.drill(), cell);
            }
            final ResourceWatch watch = watch(cluster);
            measureLiveHeaps(watch);
            final LoadTarget target = connect(handle, connectTimeout, history, created);
            final SoakMeter meter = new SoakMeter(settings, termsOf(target, elections), tail);
            // Tracking gaps uses memory per call, so it is done only with failovers.
            final PlacementGap gap = settings.maintenance().strikes() ? new PlacementGap() : null;
            final BackgroundLoad load =
                    own(
                            new BackgroundLoad(
                                    settings.schedule(),
                                    target,
                                    settings.deadline(),
                                    gap == null ? meter : meter.andThen(gap)));
            try (SoakReporter reporter =
                    new SoakReporter(settings, load, meter, watch, progress).start()) {
                final SoakMaintenance maintenance =
                        new SoakMaintenance(settings, this, load, gap, elections);
                maintenance.untilOver(reporter, created);
                reporter.close();
                reporter.failIfBroken();
                failIfClosed();
                addCollections(cluster, tail.pauses);
                measureLiveHeaps(watch);
                final SoakMaintenance.End end =
                        maintenance.end(check(history, cell, running == null && cluster != null));
                return new SoakResult(
                        settings,
                        meter.measured(),
                        settings.measuredCalls(),
                        end.elections() < 0 ? meter.elections() : end.elections(),
                        target.damagedResults(),
                        reporter.intervals(),
                        reporter.minutes(),
                        reporter.startNs(),
                        watch,
                        end,
                        tail);
            } finally {
                load.close();
                progress.clear();
            }
        } catch (final HistoryException ex) {
            throw new UserError("--history: " + ex.getMessage(), ex);
        }
    }

    private static ElectionTimer timerOf(final LocalCluster cluster, final Pauses pauses) {
        return new ElectionTimer(cluster)
                .reportTo(
                        (fromNs, toNs) -> pauses.add(TailCause.ELECTION, fromNs, toNs),
                        (fromNs, toNs) -> pauses.add(TailCause.SNAPSHOT, fromNs, toNs))
                .start();
    }

    private static void addCollections(final LocalCluster cluster, final Pauses pauses) {
        if (cluster != null) {
            cluster.processes()
                    .forEach(
                            process ->
                                    new GcLog(
                                                    process.gcLog(),
                                                    (fromNs, toNs) ->
                                                            pauses.add(
                                                                    TailCause.COLLECTION,
                                                                    fromNs,
                                                                    toNs))
                                            .look());
        }
    }

    private static LongSupplier termsOf(final LoadTarget target, final ElectionTimer elections) {
        if (target instanceof final ClientLoadTarget direct) {
            return direct.client()::leadershipTerm;
        }
        return elections == null ? () -> 0 : elections::terms;
    }

    private LoadTarget connect(
            final ClusterHandle handle,
            final Duration connectTimeout,
            final ClusterHistory history,
            final List<FunctionSettings> functions) {
        if (settings.own() != null) {
            return connectToOwn(handle, connectTimeout);
        }
        return settings.script() == null
                ? connectClient(handle, connectTimeout, history, functions)
                : connectOverHttp(functions);
    }

    private LoadTarget connectClient(
            final ClusterHandle handle,
            final Duration connectTimeout,
            final ClusterHistory history,
            final List<FunctionSettings> functions) {
        final ClientLoadTarget target =
                new ClientLoadTarget(
                        handle, connectTimeout, settings.deadline(), history.newClient());
        target.payloadBytes(settings.payloadBytes());
        functions.forEach(function -> target.function(function.tenant(), function.name()));
        return target;
    }

    private LoadTarget connectOverHttp(final List<FunctionSettings> functions) {
        final URI url = URI.create(cluster().frontEnds().url(0));
        return new HttpLoadTarget(
                new InetSocketAddress(url.getHost(), url.getPort()),
                null,
                CONNECTIONS,
                new EchoCalls(
                        functions.stream().map(FunctionSettings::name).toList(),
                        settings.payloadBytes()),
                settings.deadline());
    }

    private LoadTarget connectToOwn(final ClusterHandle handle, final Duration connectTimeout) {
        final OwnFunction own = settings.own();
        if (own.url() == null) {
            final ClientLoadTarget target =
                    new ClientLoadTarget(handle, connectTimeout, settings.deadline());
            target.payloads(own.payloads());
            target.function(own.tenant(), own.name());
            return target;
        }
        final boolean isTls = "https".equalsIgnoreCase(own.url().getScheme());
        final int port = own.url().getPort() > 0 ? own.url().getPort() : isTls ? 443 : 80;
        // Like curl, this takes every name under localhost for this host.
        final String host = own.url().getHost();
        final InetSocketAddress address =
                host.endsWith(".localhost")
                        ? loopbackNamed(host, port)
                        : new InetSocketAddress(host, port);
        return new HttpLoadTarget(
                address,
                isTls ? tls() : null,
                CONNECTIONS,
                new OwnHttpCalls(own, System.getenv()),
                settings.deadline());
    }

    private static InetSocketAddress loopbackNamed(final String host, final int port) {
        try {
            return new InetSocketAddress(
                    InetAddress.getByAddress(host, InetAddress.getLoopbackAddress().getAddress()),
                    port);
        } catch (final UnknownHostException ex) {
            throw new IllegalStateException(ex);
        }
    }

    private static SslContext tls() {
        final String bundle = System.getenv().getOrDefault("AWS_CA_BUNDLE", "").strip();
        try {
            final SslContextBuilder builder =
                    SslContextBuilder.forClient().endpointIdentificationAlgorithm("HTTPS");
            return (bundle.isEmpty() ? builder : builder.trustManager(new File(bundle))).build();
        } catch (final SSLException | IllegalArgumentException ex) {
            throw new UserError(
                    "AWS_CA_BUNDLE="
                            + bundle
                            + " is not a file of certificates in PEM: "
                            + Errors.reason(ex),
                    ex);
        }
    }

    /**
     * Waits until no call is in flight and checks the history. Returns null without a history.
     *
     * @param isAll whether the history is complete: no other clients, and all workers record.
     */
    private static HistoryReport check(
            final ClusterHistory history, final AdminSession cell, final boolean isAll) {
        return history.isOn()
                ? HistoryChecker.check(
                        history.recorded(
                                Await.until(SETTLE_LIMIT, () -> cell.status().inFlight() == 0)),
                        isAll ? CheckerSettings.strict() : CheckerSettings.lenient())
                : null;
    }

    private void create(final AdminSession cell, final List<FunctionSettings> created) {
        for (int tenant = 0; tenant < settings.tenants(); tenant++) {
            cell.setTenant(tenant(tenant), TENANT_CONCURRENCY);
        }
        final FunctionMix mix = settings.schedule().mix();
        final int all = mix.functions() + mix.coldFunctions();
        for (int i = 0; i < all; i++) {
            failIfClosed();
            final FunctionSettings function = withCode(function(i, i >= mix.functions()));
            cell.createFunction(function);
            created.add(function);
            if (progress.isDue(System.nanoTime())) {
                progress.update(System.nanoTime(), "functions created: " + i + " of " + all);
            }
        }
    }

    private String tenant(final int index) {
        if (settings.script() != null) {
            return LoopbackAuthenticator.TENANT;
        }
        return settings.tenants() == 1 ? TENANT : TENANT + "-" + index;
    }

    private FunctionSettings function(final int index, final boolean isCold) {
        final Duration keepAlive = isCold ? COLD_KEEP_ALIVE : settings.keepAlive();
        return FunctionSettings.defaults(tenant(index % settings.tenants()), "soak-" + index)
                .with(
                        s -> {
                            s.timeoutNs = settings.schedule().runNs() + TIMEOUT_ROOM_NS;
                            s.keepAliveNs = Math.max(SHORTEST_KEEP_ALIVE_NS, keepAlive.toNanos());
                            s.expectedStartUpNs = settings.startUp().toNanos();
                            s.memoryMb = settings.script() == null ? MEMORY_MB : PROCESS_MEMORY_MB;
                            s.maxQueued = MAX_QUEUED;
                        });
    }

    /** Gives the function its code, if it runs in processes. */
    private FunctionSettings withCode(final FunctionSettings function) {
        final EchoScript script = settings.script();
        return script == null ? function : ScriptStore.find().store(cluster(), function, script);
    }

    private ResourceWatch watch(final LocalCluster cluster) {
        final List<WatchedProcess> watched = new ArrayList<>();
        if (cluster != null) {
            cluster.processes()
                    .map(process -> WatchedProcess.of(process, hostOf(process, cluster)))
                    .forEach(watched::add);
        }
        watched.add(WatchedProcess.self("soak"));
        final SoakSettings.Maintenance maintenance = settings.maintenance();
        final ResourceWatch watch =
                new ResourceWatch(
                        watched,
                        maintenance.settle(),
                        maintenance.snapshots() ? maintenance.snapshotEvery() : null);
        if (settings.script() != null) {
            watch.watchSandboxes(() -> startedByWorkers(cluster));
        }
        return watch;
    }

    /** Omits the members of Raft groups, because a long pause would cause an election. */
    private void measureLiveHeaps(final ResourceWatch watch) {
        if (settings.length().compareTo(settings.maintenance().settle()) > 0) {
            watch.measureLiveHeaps(
                    name -> name.startsWith("worker-") || name.startsWith("front-end-"));
        }
    }

    /** Returns the worker whose JVM the role shares, or the role itself. */
    private static LocalProcess hostOf(final LocalProcess role, final LocalCluster cluster) {
        return cluster.workers().stream()
                .filter(worker -> role.isRunning() && worker.identity().equals(role.identity()))
                .findFirst()
                .orElse(role);
    }

    private static List<ProcessHandle> startedByWorkers(final LocalCluster cluster) {
        return cluster.workers().stream()
                .flatMap(worker -> worker.handle().stream())
                .flatMap(ProcessHandle::descendants)
                .toList();
    }
}
