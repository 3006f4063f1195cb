package io.berth.proof.harness;

import io.berth.client.CellStatus;
import io.berth.client.FunctionSettings;
import io.berth.client.InvocationInfo;
import io.berth.client.WorkerInfo;
import io.berth.client.protocol.ClientSettings;
import io.berth.code.FileTrees;
import io.berth.concurrent.Await;
import io.berth.errors.Failure;
import io.berth.history.CheckerSettings;
import io.berth.history.HistoryChecker;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.cluster.Digests;
import io.berth.ops.cluster.SnapshotTool;
import io.berth.ops.local.ClusterStarter;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalClusterContext;
import io.berth.ops.local.LocalProcess;
import io.berth.ops.local.NodeView;
import io.berth.ops.local.Signal;
import io.berth.ops.local.Supervisor;
import io.berth.proof.load.ClientLoadTarget;
import io.berth.tls.ClusterTls;
import io.berth.tls.TlsSettings;
import io.berth.worker.history.ProcessKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.agrona.CloseHelper;

/**
 * Starts a local cluster for drills and benchmarks, injects faults and checks the result. Any
 * thread may call {@link #close()} to stop everything; the other methods are single-threaded.
 */
public class Harness implements AutoCloseable {
    /** The timeout for any step whose duration is not itself being measured. */
    public static final Duration LIMIT = Duration.ofSeconds(120);

    private static final Duration CONNECT_LIMIT = Duration.ofSeconds(30);
    private static final Duration OFTEN = Duration.ofMillis(100);
    private static final Duration DIGEST_LIMIT = Duration.ofSeconds(60);
    private static final Duration KEEP_ALIVE = Duration.ofHours(24);
    private static final Duration START_UP = Duration.ofMillis(50);
    private static final int MEMORY_MB = 64;
    private static final int QUOTED_LINES = 5;
    private static final Duration SNAPSHOT_LIMIT = Duration.ofSeconds(60);

    private final Consumer<String> steps;
    private final Deque<AutoCloseable> parts = new ArrayDeque<>();
    private final Object closing = new Object();
    private boolean hasStarted;
    private Consumer<LocalCluster> security;
    private AdminSession operator;
    private Supervisor supervisor;
    private volatile LocalCluster cluster;
    private volatile boolean closed;

    /** {@code steps} receives a progress line for each step. */
    public Harness(final Consumer<String> steps) {
        this(steps, null);
    }

    /** {@code running} is a ready cluster that this harness uses but does not stop, or null. */
    public Harness(final Consumer<String> steps, final LocalCluster running) {
        this.steps = steps;
        cluster = running;
    }

    /** Reports a progress line, formatted with {@link String#format}. */
    public final void step(final String what, final Object... arguments) {
        steps.accept(arguments.length == 0 ? what : String.format(Locale.ROOT, what, arguments));
    }

    // ---- the cluster

    /** Returns the default cluster configuration. */
    public LocalClusterContext newCluster() {
        return new LocalClusterContext().records(true);
    }

    /** Chooses whether the cluster will require TLS and links, as an installed one does. */
    public final void links(final boolean areRequired) {
        security = areRequired ? LocalLinks::require : null;
    }

    /** Makes the cluster require TLS for control requests, and keep UDP for everything else. */
    public final void onlyTls() {
        security = LocalLinks::requireOnlyTls;
    }

    /** Starts a cluster and waits until it is ready. Call only once; replaces a shared cluster. */
    public final LocalCluster start(final LocalClusterContext context) {
        return start(context, Duration.ZERO);
    }

    /** Like {@link #start(LocalClusterContext)}, but waits up to this long for the warm-up. */
    public final LocalCluster start(final LocalClusterContext context, final Duration warmUp) {
        if (hasStarted) {
            throw new IllegalStateException("a cluster has already been started");
        }
        hasStarted = true;
        cluster = own(LocalCluster.create(context));
        if (security != null) {
            security.accept(cluster);
            // A later cluster of this process may get the same ports.
            own(() -> ClusterTls.use(cluster.ingress(), TlsSettings.OFF));
        }
        new ClusterStarter(cluster, steps).warmUpFor(warmUp).start();
        return cluster;
    }

    /** Returns the cluster, and starts it first if necessary. */
    public final LocalCluster cluster() {
        return cluster == null ? start(newCluster()) : cluster;
    }

    final boolean hasCluster() {
        return cluster != null;
    }

    /**
     * Registers a resource to close with this harness, in reverse order of registration.
     *
     * @throws Failure if the harness is already closed, after closing the resource.
     */
    public final <T extends AutoCloseable> T own(final T part) {
        synchronized (parts) {
            if (!closed) {
                parts.push(part);
                return part;
            }
        }
        CloseHelper.quietClose(part);
        throw new Failure("stopped");
    }

    /** Creates a temporary directory that is deleted when this harness closes. */
    protected final Path newScratchDirectory() throws IOException {
        final Path scratch = Files.createTempDirectory("berth-bench-");
        own(() -> FileTrees.delete(scratch));
        return scratch;
    }

    /** Starts a supervisor that restarts nodes and workers when they exit. */
    public final Supervisor supervise() {
        if (supervisor == null) {
            supervisor = own(new Supervisor(cluster(), steps).start());
        }
        return supervisor;
    }

    /** Returns the admin session, which survives failovers and closes with this harness. */
    public final AdminSession operator() {
        if (operator == null) {
            operator = AdminSession.connect(cluster().handle());
        }
        return operator;
    }

    /** Replaces the admin session, for use after its connection is permanently lost. */
    public final AdminSession newOperator() {
        CloseHelper.quietClose(operator);
        operator = null;
        return operator();
    }

    /** Returns the cluster's record of a worker process. */
    public final WorkerInfo worker(final LocalProcess process) {
        return operator().listWorkers().stream()
                .filter(info -> info.name().equals(process.name()))
                .findFirst()
                .orElseThrow(() -> new Failure("no worker " + process.name() + " in the state"));
    }

    /** Sets a tenant's concurrency limit. */
    public final void setTenant(final String tenant, final int concurrency) {
        RecordedLimits.setTenant(cluster().history().drill(), operator(), tenant, concurrency);
    }

    /** Creates or updates a function. */
    public void createFunction(final FunctionSettings settings) {
        RecordedLimits.createFunction(cluster().history().drill(), operator(), settings);
    }

    /** Connects a client that can call these functions and records its calls in the history. */
    public final ClientLoadTarget connect(
            final Duration deadline, final String tenant, final List<String> functions) {
        return connect(ClientSettings.defaults(), deadline, tenant, functions);
    }

    /** Connects such a client with these settings. */
    public final ClientLoadTarget connect(
            final ClientSettings settings,
            final Duration deadline,
            final String tenant,
            final List<String> functions) {
        final ClientLoadTarget target =
                new ClientLoadTarget(
                        cluster().handle(),
                        CONNECT_LIMIT,
                        deadline,
                        cluster.history().newClient(),
                        settings);
        functions.forEach(function -> target.function(tenant, function));
        return target;
    }

    /**
     * Returns the settings of a synthetic function whose idle sandboxes are kept for a day.
     *
     * @param reserved its reserved concurrency, or {@link FunctionSettings#NONE_RESERVED}.
     */
    public static FunctionSettings synthetic(
            final String tenant,
            final String name,
            final Duration timeout,
            final long reserved,
            final int maxQueued) {
        return FunctionSettings.defaults(tenant, name)
                .with(
                        s -> {
                            s.timeoutNs = timeout.toNanos();
                            s.keepAliveNs = KEEP_ALIVE.toNanos();
                            s.expectedStartUpNs = START_UP.toNanos();
                            s.memoryMb = MEMORY_MB;
                            s.reservedConcurrency = reserved;
                            s.maxQueued = maxQueued;
                        });
    }

    /** Returns the settings of a small synthetic function with this provisioned concurrency. */
    public static FunctionSettings provisioned(
            final String tenant, final String name, final int sandboxes) {
        return FunctionSettings.defaults(tenant, name)
                .with(
                        s -> {
                            s.timeoutNs = TimeUnit.SECONDS.toNanos(10);
                            s.keepAliveNs = KEEP_ALIVE.toNanos();
                            s.expectedStartUpNs = TimeUnit.MILLISECONDS.toNanos(1);
                            s.memoryMb = 1;
                            s.maxQueued = 100_000;
                            s.provisionedConcurrency = sandboxes;
                        });
    }

    /** Takes a snapshot and returns its duration in milliseconds. */
    public final long takeSnapshot() {
        return (long) new SnapshotTool(cluster()).take(SNAPSHOT_LIMIT, line -> {}).get("tookMs");
    }

    // ---- waiting

    public final boolean isClosed() {
        return closed;
    }

    public final void failIfClosed() {
        if (closed) {
            throw new Failure("stopped");
        }
    }

    /** Is called repeatedly during {@link #await}, for example to show progress. Must be quick. */
    protected void whileWaiting() {
        // Nothing by default.
    }

    /** Waits up to {@link #LIMIT} for a condition, or throws {@link Failure}. */
    public final void await(final String what, final BooleanSupplier condition) {
        await(LIMIT, () -> what, condition);
    }

    /** Waits for a condition, or throws {@link Failure} with {@code what} in its message. */
    public final void await(
            final Duration limit, final Supplier<String> what, final BooleanSupplier condition) {
        final boolean holds =
                Await.until(
                        limit,
                        () -> {
                            whileWaiting();
                            return closed || condition.getAsBoolean();
                        });
        failIfClosed();
        if (!holds && cluster == null) {
            throw new Failure("waited " + limit.toSeconds() + " s for " + what.get());
        }
        if (!holds) {
            throw new Failure(
                    "waited %d s for %s; nodes: %s%s"
                            .formatted(
                                    limit.toSeconds(),
                                    what.get(),
                                    cluster.views(),
                                    unexpectedExits()));
        }
    }

    /** Quotes the logs of nodes that exited, since a temporary cluster's logs are deleted. */
    String unexpectedExits() {
        final StringBuilder text = new StringBuilder();
        for (final LocalProcess node : cluster.nodes()) {
            if (!node.isRunning() && !node.isMeantToBeDown()) {
                text.append("; ").append(node.name()).append(" exited: ");
                try {
                    final List<String> lines = Files.readAllLines(node.logFile());
                    text.append(
                            lines.subList(Math.max(0, lines.size() - QUOTED_LINES), lines.size()));
                } catch (final IOException unreadable) {
                    text.append(unreadable);
                }
            }
        }
        return text.toString();
    }

    /** Sleeps for {@code time}. Throws {@link Failure} if the harness is closed meanwhile. */
    public final void pass(final Duration time) {
        Await.until(time, () -> closed);
        failIfClosed();
    }

    /** Whole milliseconds since a moment on {@link System#nanoTime()}. */
    public static long msSince(final long fromNs) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - fromNs);
    }

    /** Waits for a leader and returns it. */
    public final NodeView leader() {
        return cluster().view(cluster().awaitLeader(LIMIT));
    }

    /** Waits for a leader in a term after {@code term}, and returns its node ID. */
    public final int awaitLeaderAfter(final long term) {
        final AtomicInteger leader = new AtomicInteger();
        await(
                "a leader after term " + term,
                () ->
                        cluster.views().stream()
                                .filter(view -> view.isLeader() && view.term() > term)
                                .mapToInt(NodeView::node)
                                .peek(leader::set)
                                .findFirst()
                                .isPresent());
        return leader.get();
    }

    /** Waits until a node is leader or follower and has all log entries committed so far. */
    public final void awaitCaughtUp(final int node) {
        final long committed = cluster.committed();
        await("node " + node + " to catch up", () -> cluster.isCaughtUp(node, committed));
    }

    /** Waits until every node has caught up with the log. */
    public final void awaitHealthy() {
        IntStream.range(0, cluster().nodes().size()).forEach(this::awaitCaughtUp);
    }

    /** Waits until this many functions of the tenant are each booked by this many clients. */
    public final void awaitBookings(final String tenant, final int functions, final int clients) {
        await(
                "%d clients to book %d functions".formatted(clients, functions),
                () -> {
                    pass(OFTEN);
                    return bookers(tenant).values().stream()
                                    .filter(ids -> ids.size() >= clients)
                                    .count()
                            >= functions;
                });
    }

    /** Returns the IDs of the clients that hold a booking, by function ID. */
    private Map<Long, Set<Long>> bookers(final String tenant) {
        return operator().listInvocations().stream()
                .filter(call -> call.tenant().equals(tenant) && call.clientId() != 0)
                .filter(call -> call.booking() != null && !call.booking().ending())
                .collect(
                        Collectors.groupingBy(
                                InvocationInfo::functionId,
                                Collectors.mapping(InvocationInfo::clientId, Collectors.toSet())));
    }

    // ---- fault injection

    /**
     * Sends a signal to processes and returns its {@link System#nanoTime()}. The supervisor does
     * not restart processes that are stopped this way.
     */
    public final long strike(final Signal signal, final List<LocalProcess> victims) {
        if (signal == Signal.KILL || signal == Signal.TERM) {
            victims.forEach(LocalProcess::keepDown);
        }
        final long strikeNs = System.nanoTime();
        for (final LocalProcess victim : victims) {
            // The history omits node faults, since they must not excuse any failed call.
            if (!cluster.nodes().contains(victim)) {
                cluster.history().drill().strike(ProcessKey.of(victim.name()), signal.number());
            }
            victim.signal(signal);
        }
        return strikeNs;
    }

    public final long strike(final Signal signal, final LocalProcess victim) {
        return strike(signal, List.of(victim));
    }

    /** Pauses a process for this time. */
    public final void stall(final LocalProcess process, final Duration time) {
        strike(Signal.STOP, process);
        try {
            pass(time);
        } finally {
            strike(Signal.CONT, process);
        }
    }

    /** Kills all nodes, waits until they exit, and returns the time of the kill. */
    public final long killNodes() {
        final long strikeNs = strike(Signal.KILL, cluster.nodes());
        step("SIGKILL to all nodes");
        await(
                "the nodes to exit",
                () -> cluster.nodes().stream().noneMatch(LocalProcess::isRunning));
        return strikeNs;
    }

    /** Restarts a node after it has exited, and returns the milliseconds it took to catch up. */
    public final long startAgain(final int node) {
        final LocalProcess process = cluster.node(node);
        await(process.name() + " to exit", () -> !process.isRunning());
        final long startedNs = System.nanoTime();
        cluster.start(process);
        awaitCaughtUp(node);
        return msSince(startedNs);
    }

    // ---- checks

    /** Waits until no call is in flight or queued, and returns false on timeout. */
    public final boolean awaitQuiet(final Duration limit) {
        return Await.until(limit, OFTEN, () -> closed || isQuiet(operator().status()));
    }

    static boolean isQuiet(final CellStatus status) {
        return status.inFlight() == 0 && status.queued() == 0;
    }

    /** Returns whether all nodes have equal digests. Retries while no leader can be reached. */
    public final boolean haveOneState() {
        final long endNs = System.nanoTime() + DIGEST_LIMIT.toNanos();
        while (true) {
            try {
                return Digests.markAndCompare(operator(), cluster, DIGEST_LIMIT);
            } catch (final Failure ex) {
                if (closed || System.nanoTime() - endNs > 0) {
                    throw ex;
                }
                CloseHelper.quietClose(operator);
                operator = null;
            }
        }
    }

    /**
     * Checks the cluster's invariants after all calls have finished.
     *
     * @param quiet whether the history must show all slots released.
     * @throws Failure if a worker is not running.
     */
    public final Soundness judge(final boolean quiet) {
        final boolean digestsEqual = haveOneState();
        cluster.failIfEnded(cluster.workers());
        return new Soundness(
                cluster.sumOfWorkers("berth-worker-double-granted"),
                digestsEqual,
                HistoryChecker.check(cluster.history().recorded(quiet), CheckerSettings.strict()));
    }

    @Override
    public void close() {
        closed = true;
        // A second caller must wait, or the JVM could exit early and leave processes behind.
        synchronized (closing) {
            final List<AutoCloseable> started = new ArrayList<>();
            started.add(operator);
            synchronized (parts) {
                started.addAll(parts);
                parts.clear();
            }
            // Ignore errors, so that a resource still in use cannot keep other processes alive.
            CloseHelper.quietCloseAll(started);
        }
    }
}
