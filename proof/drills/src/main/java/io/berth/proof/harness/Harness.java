package io.berth.proof.harness;

import io.berth.client.CellStatus;
import io.berth.client.FunctionSettings;
import io.berth.client.WorkerInfo;
import io.berth.history.CheckerSettings;
import io.berth.history.HistoryChecker;
import io.berth.ops.Await;
import io.berth.ops.CheckFailed;
import io.berth.ops.cell.AdminSession;
import io.berth.ops.cluster.Digests;
import io.berth.ops.cluster.NodeView;
import io.berth.ops.cluster.SnapshotTool;
import io.berth.ops.local.ClusterStarter;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalClusterContext;
import io.berth.ops.local.LocalProcess;
import io.berth.ops.local.Signal;
import io.berth.ops.local.Supervisor;
import io.berth.proof.load.ClientLoadTarget;
import io.berth.worker.history.ProcessKey;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.agrona.CloseHelper;

/**
 * A real cell on this machine, and what drills and measurements do with it: start it, make
 * functions, load it, strike it, wait for it, and judge it. Everything that it has started is ended
 * by {@link #close()}, which may come from another thread; all else is of one thread.
 */
public class Harness implements AutoCloseable {
    /** How long anything may take that is not measured; what takes longer has failed. */
    public static final Duration LIMIT = Duration.ofSeconds(120);

    private static final Duration CONNECT_LIMIT = Duration.ofSeconds(30);
    private static final Duration OFTEN = Duration.ofMillis(100);
    private static final Duration DIGEST_LIMIT = Duration.ofSeconds(60);
    private static final Duration KEEP_ALIVE = Duration.ofHours(24);
    private static final Duration START_UP = Duration.ofMillis(50);
    private static final int MEMORY_MB = 64;
    private static final Duration SNAPSHOT_LIMIT = Duration.ofSeconds(60);

    private final Consumer<String> steps;
    private final Deque<AutoCloseable> parts = new ArrayDeque<>();
    private final Object closing = new Object();
    private boolean hasStarted;
    private AdminSession operator;
    private Supervisor supervisor;
    private volatile LocalCluster cluster;
    private volatile boolean closed;

    /**
     * @param steps hears each step as a line.
     */
    public Harness(final Consumer<String> steps) {
        this(steps, null);
    }

    /**
     * @param running a cluster with a leader and registered workers, which stays; null: none yet.
     */
    public Harness(final Consumer<String> steps, final LocalCluster running) {
        this.steps = steps;
        cluster = running;
    }

    /** A line of progress, as {@link String#format}. */
    public final void step(final String what, final Object... arguments) {
        steps.accept(arguments.length == 0 ? what : String.format(Locale.ROOT, what, arguments));
    }

    // ---- the cell

    /** What the cluster is made of, where nobody says more. */
    public LocalClusterContext newCluster() {
        return new LocalClusterContext().records(true);
    }

    /**
     * Starts a cluster: with a leader, the cell set up and all workers registered. Once, and in
     * place of one that runs already.
     */
    public final LocalCluster start(final LocalClusterContext context) {
        if (hasStarted) {
            throw new IllegalStateException("there is a cluster already");
        }
        hasStarted = true;
        cluster = own(LocalCluster.create(context));
        new ClusterStarter(cluster, steps).start();
        return cluster;
    }

    /** The cluster; started when there is none yet. */
    public final LocalCluster cluster() {
        return cluster == null ? start(newCluster()) : cluster;
    }

    final boolean hasCluster() {
        return cluster != null;
    }

    /**
     * Has something end with this, before all that was there already. @throws CheckFailed when this
     * is closed; it is ended then.
     */
    public final <T extends AutoCloseable> T own(final T part) {
        synchronized (parts) {
            if (!closed) {
                parts.push(part);
                return part;
            }
        }
        CloseHelper.quietClose(part);
        throw new CheckFailed("stopped");
    }

    /** Has a supervisor keep nodes and workers running from now on. */
    public final Supervisor supervise() {
        if (supervisor == null) {
            supervisor = own(new Supervisor(cluster(), steps).start());
        }
        return supervisor;
    }

    /** An operator's connection to the cell; stays open over failures and ends by itself. */
    public final AdminSession operator() {
        if (operator == null) {
            operator = AdminSession.connect(cluster().handle());
        }
        return operator;
    }

    /** Another one, where the connection was lost for good. */
    public final AdminSession newOperator() {
        CloseHelper.quietClose(operator);
        operator = null;
        return operator();
    }

    /** What the cell knows of a worker. */
    public final WorkerInfo worker(final LocalProcess process) {
        return operator().listWorkers().stream()
                .filter(info -> info.name().equals(process.name()))
                .findFirst()
                .orElseThrow(
                        () -> new CheckFailed("no worker " + process.name() + " in the state"));
    }

    /** Sets how many runs a tenant may have at once. */
    public final void setTenant(final String tenant, final int concurrency) {
        RecordedLimits.setTenant(cluster().history().drill(), operator(), tenant, concurrency);
    }

    /** Makes a function, or changes it. */
    public void createFunction(final FunctionSettings settings) {
        RecordedLimits.createFunction(cluster().history().drill(), operator(), settings);
    }

    /** A client for a load, with functions made known; its calls are recorded. */
    public final ClientLoadTarget connect(
            final Duration deadline, final String tenant, final List<String> functions) {
        final ClientLoadTarget target =
                new ClientLoadTarget(
                        cluster().handle(), CONNECT_LIMIT, deadline, cluster.history().newClient());
        functions.forEach(function -> target.function(tenant, function));
        return target;
    }

    /**
     * A synthetic function whose sandboxes never go because they idle.
     *
     * @param timeout time limit of a run.
     * @param reserved its runs at once, or {@link FunctionSettings#NONE_RESERVED}.
     * @param maxQueued calls of it that may wait.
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

    /** A small synthetic function of which so many sandboxes are kept started. */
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

    /** Has the cluster take a snapshot. @return how long that took, in milliseconds. */
    public final long takeSnapshot() {
        return (long) new SnapshotTool(cluster()).take(SNAPSHOT_LIMIT, line -> {}).get("tookMs");
    }

    // ---- waiting

    /** Whether this was closed: whoever works with it is to give up. */
    public final boolean isClosed() {
        return closed;
    }

    /**
     * @throws CheckFailed when this was closed.
     */
    public final void failIfClosed() {
        if (closed) {
            throw new CheckFailed("stopped");
        }
    }

    /** Done again and again while a condition is waited for: short, as showing how far it is. */
    protected void whileWaiting() {
        // Nothing by default.
    }

    /** Waits for a condition. @throws CheckFailed when it does not hold in time. */
    public final void await(final String what, final BooleanSupplier condition) {
        await(LIMIT, () -> what, condition);
    }

    /**
     * Waits for a condition. @param what it is and how far; asked only when it does not hold in
     * time. @throws CheckFailed when it does not.
     */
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
        if (!holds) {
            throw new CheckFailed(
                    "waited %d s for %s; nodes: %s"
                            .formatted(limit.toSeconds(), what.get(), cluster.views()));
        }
    }

    /** Lets time pass. @throws CheckFailed when this is closed meanwhile. */
    public final void pass(final Duration time) {
        Await.until(time, () -> closed);
        failIfClosed();
    }

    /** Whole milliseconds since a moment on {@link System#nanoTime()}. */
    public static long msSince(final long fromNs) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - fromNs);
    }

    /** The node that leads, once one does. */
    public final NodeView leader() {
        return cluster().view(cluster().awaitLeader(LIMIT));
    }

    /** Waits until a node of a newer term leads. @return the node. */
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

    /** Waits until a node leads or follows and has all of the log that any of them has by now. */
    public final void awaitCaughtUp(final int node) {
        final long committed = cluster.committed();
        await("node " + node + " to catch up", () -> cluster.isCaughtUp(node, committed));
    }

    /** Waits until all nodes lead or follow and have all that any of them has by now. */
    public final void awaitHealthy() {
        IntStream.range(0, cluster().nodes().size()).forEach(this::awaitCaughtUp);
    }

    // ---- striking

    /**
     * Sends a signal to processes; what it ends stays down until it is started again. @return when,
     * on {@link System#nanoTime()}.
     */
    public final long strike(final Signal signal, final List<LocalProcess> victims) {
        if (signal == Signal.KILL || signal == Signal.TERM) {
            victims.forEach(LocalProcess::keepDown);
        }
        final long strikeNs = System.nanoTime();
        for (final LocalProcess victim : victims) {
            // The end of a node excuses no call's end, so the history does not hear of it.
            if (!cluster.nodes().contains(victim)) {
                cluster.history().drill().strike(ProcessKey.of(victim.name()), signal.number());
            }
            victim.signal(signal);
        }
        return strikeNs;
    }

    /** The same for one. */
    public final long strike(final Signal signal, final LocalProcess victim) {
        return strike(signal, List.of(victim));
    }

    /** Kills all nodes at once and waits until they are gone. @return when, as {@link #strike}. */
    public final long killNodes() {
        final long strikeNs = strike(Signal.KILL, cluster.nodes());
        step("SIGKILL to all nodes");
        await(
                "the nodes to be gone",
                () -> cluster.nodes().stream().noneMatch(LocalProcess::isRunning));
        return strikeNs;
    }

    /**
     * Starts a node again once its former process has ended, and waits until it has caught up.
     *
     * @return how long that took, in milliseconds.
     */
    public final long startAgain(final int node) {
        final LocalProcess process = cluster.node(node);
        await(process.name() + " to end", () -> !process.isRunning());
        final long startedNs = System.nanoTime();
        cluster.start(process);
        awaitCaughtUp(node);
        return msSince(startedNs);
    }

    // ---- judging

    /** Waits until no slot is held and nothing waits. @return whether that came. */
    public final boolean awaitQuiet(final Duration limit) {
        return Await.until(limit, OFTEN, () -> closed || isQuiet(operator().status()));
    }

    static boolean isQuiet(final CellStatus status) {
        return status.inFlight() == 0 && status.queued() == 0;
    }

    /**
     * Whether all nodes show one state in time. Asks again where no leader was reached: on a busy
     * machine that is no verdict.
     */
    public final boolean haveOneState() {
        final long endNs = System.nanoTime() + DIGEST_LIMIT.toNanos();
        while (true) {
            try {
                return Digests.markAndCompare(operator(), cluster, DIGEST_LIMIT);
            } catch (final CheckFailed ex) {
                if (closed || System.nanoTime() - endNs > 0) {
                    throw ex;
                }
                CloseHelper.quietClose(operator);
                operator = null;
            }
        }
    }

    /**
     * Judges the cell when all calls have ended.
     *
     * @param quiet whether nothing may be held any more.
     * @throws CheckFailed when a worker does not run.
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
        // Who comes second waits: the JVM may end with him, and would leave processes behind.
        synchronized (closing) {
            final List<AutoCloseable> started = new ArrayList<>();
            started.add(operator);
            synchronized (parts) {
                started.addAll(parts);
                parts.clear();
            }
            // A part that fails to close, while its own thread still uses it, keeps no process
            // alive.
            CloseHelper.quietCloseAll(started);
        }
    }
}
