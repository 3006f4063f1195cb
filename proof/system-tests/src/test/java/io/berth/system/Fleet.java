package io.berth.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.client.BerthClient;
import io.berth.client.CellStatus;
import io.berth.client.FunctionSettings;
import io.berth.client.InvocationFuture;
import io.berth.client.InvokeOptions;
import io.berth.concurrent.Await;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.local.CounterFile;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalClusterContext;
import io.berth.ops.local.LocalProcess;
import io.berth.ops.local.NodeView;
import io.berth.ops.local.Signal;
import io.berth.ops.local.Supervisor;
import io.berth.proof.harness.Harness;
import io.berth.schemas.protocol.WorkerState;
import io.berth.testing.Eventually;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * A real cluster of processes with a client and an operator, for one test; bounded waits, cleans up
 * after itself.
 */
final class Fleet implements AutoCloseable {
    static final String TENANT = "tests";
    private static final Duration START_LIMIT = Duration.ofSeconds(60);
    private static final Duration CONNECT_LIMIT = Duration.ofSeconds(30);

    final LocalCluster cluster;
    private final BerthClient client;
    private final Harness harness;

    private Fleet(final LocalCluster cluster, final BerthClient client) {
        this.cluster = cluster;
        this.client = client;
        harness = new Harness(step -> {}, cluster);
        harness.own(cluster);
        harness.own(client);
    }

    static Fleet start(final int workers) {
        return start(new LocalClusterContext().nodes(3).workers(workers));
    }

    static Fleet start(final LocalClusterContext context) {
        return start(context, cluster -> {});
    }

    /** Starts it after {@code prepare} has worked on the cluster's directories. */
    static Fleet start(final LocalClusterContext context, final Consumer<LocalCluster> prepare) {
        final LocalCluster cluster = LocalCluster.create(context);
        try {
            prepare.accept(cluster);
            cluster.startNodes();
            cluster.awaitLeader(START_LIMIT);
            cluster.startWorkers();
            final Fleet fleet = new Fleet(cluster, BerthClient.connect(cluster.ingress()));
            fleet.awaitWorkers(WorkerState.ACTIVE, context.workers());
            return fleet;
        } catch (final RuntimeException | Error ex) {
            cluster.close();
            throw ex;
        }
    }

    BerthClient client() {
        return client;
    }

    /** An operator's connection; closed by the caller. */
    AdminSession operator() {
        return AdminSession.connect(cluster.handle(), CONNECT_LIMIT);
    }

    void createFunction(final String name, final Duration timeout) {
        createFunction(name, timeout, FunctionSettings.NONE_RESERVED);
    }

    void createFunction(final String name, final Duration timeout, final long reservedConcurrency) {
        try (AdminSession operator = operator()) {
            operator.createFunction(
                    Harness.synthetic(TENANT, name, timeout, reservedConcurrency, 10_000)
                            .with(s -> s.memoryMb = 128));
        }
    }

    /** One call of a synthetic function that holds its slot for {@code runTime}. */
    InvocationFuture invoke(
            final String function, final Duration runTime, final Duration deadline) {
        return invoke(
                TENANT + "/" + function, runTime, InvokeOptions.defaults().withDeadline(deadline));
    }

    /** One call of a synthetic function. @param function {@code tenant/function}. */
    InvocationFuture invoke(
            final String function, final Duration runTime, final InvokeOptions options) {
        final byte[] payload =
                Long.toString(TimeUnit.NANOSECONDS.toMicros(runTime.toNanos()))
                        .getBytes(StandardCharsets.US_ASCII);
        return client.invoke(function, payload, options);
    }

    CellStatus status() {
        try (AdminSession operator = operator()) {
            return operator.status();
        }
    }

    void awaitWorkers(final WorkerState state, final int count) {
        try (AdminSession operator = operator()) {
            final boolean reached =
                    Await.until(
                            START_LIMIT,
                            Duration.ofMillis(100),
                            () ->
                                    operator.listWorkers().stream()
                                                    .filter(worker -> worker.state() == state)
                                                    .count()
                                            == count);
            assertTrue(
                    reached,
                    () ->
                            "wanted "
                                    + count
                                    + " workers "
                                    + state
                                    + ", have "
                                    + operator.listWorkers());
        }
    }

    /** Waits until no slot is held, nothing waits. */
    void awaitNothingHeld(final Duration limit) {
        try (Harness own = new Harness(step -> {}, cluster)) {
            assertTrue(own.awaitQuiet(limit), () -> "calls are still open: " + status());
        }
    }

    /**
     * What must hold after any fault: nothing granted twice, no node in error, one state on all
     * nodes.
     */
    void assertSound() {
        assertEquals(0, cluster.sumOfWorkers("berth-worker-double-granted"), "slots granted twice");
        for (final NodeView view : cluster.views()) {
            assertEquals(0, view.internalErrors(), () -> "internal errors on " + view);
        }
        try (Harness own = new Harness(step -> {}, cluster)) {
            assertTrue(own.haveOneState(), () -> "digests differ: " + cluster.views());
        }
    }

    long workerCounter(final LocalProcess worker, final String label) {
        return CounterFile.read(worker.aeronDirectory())
                .orElseThrow()
                .labelled(label)
                .orElseThrow();
    }

    /** Waits until some node other than this one leads. @return it. */
    int awaitLeaderOtherThan(final int node) {
        return cluster.awaitLeader(START_LIMIT, leader -> leader != node);
    }

    /**
     * Starts a node again and waits until it follows and has all that the others had committed by
     * now.
     */
    void restartNode(final int node) {
        final long committed = cluster.committed();
        cluster.start(cluster.node(node));
        awaitSupervised(() -> cluster.isCaughtUp(node, committed));
    }

    /**
     * Ends every node, all at once, and starts it again; workers and clients find back by
     * themselves.
     */
    void restartNodes(final Signal signal) {
        cluster.nodes().forEach(node -> node.signal(signal));
        cluster.nodes()
                .forEach(node -> assertTrue(node.awaitExit(START_LIMIT), node.name() + " runs on"));
        cluster.startNodes();
        awaitSupervised(this::doAllLeadOrFollow);
    }

    /** A node whose election stands still ends, and is started again. */
    private void awaitSupervised(final BooleanSupplier areBack) {
        try (Supervisor supervisor = new Supervisor(cluster, line -> {}).start()) {
            harness.await(
                    START_LIMIT,
                    () ->
                            "the nodes, after restarts "
                                    + cluster.nodes().stream().map(supervisor::restarts).toList(),
                    areBack);
        }
    }

    boolean doAllLeadOrFollow() {
        return cluster.views().stream()
                .allMatch(view -> view.isLeader() || "FOLLOWER".equals(view.role()));
    }

    @Override
    public void close() {
        harness.close();
    }

    static void await(final Duration limit, final String what, final BooleanSupplier condition) {
        Eventually.await(limit, () -> what, condition);
    }
}
