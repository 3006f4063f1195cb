package io.berth.system;

import static io.berth.system.TestCluster.eventually;
import static io.berth.system.TestCluster.oneNode;
import static io.berth.system.TestCluster.productionNodes;
import static io.berth.testing.Texts.assertHas;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.berth.errors.UserError;
import io.berth.ops.cluster.RollingRestart;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalProcess;
import io.berth.ops.local.ProcessIdentity;
import io.berth.ops.local.Signal;
import io.berth.ops.local.Supervisor;
import io.berth.proof.harness.SandboxCount;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What looks after a cluster's processes: the supervisor, and the rolling restart. */
@Tag("long")
class ClusterCareTest {
    private static final int RATE = 50;
    private static final int WORKERS = 2;
    private static final Duration RUN_TIME = Duration.ofMillis(20);
    private static final Duration DEADLINE = Duration.ofSeconds(60);
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @AutoClose private static TestCluster cluster;

    private final List<String> events = new CopyOnWriteArrayList<>();

    @BeforeAll
    static void start() {
        cluster = TestCluster.of(productionNodes().workers(WORKERS));
        eventually("every node to lead or follow", cluster::doAllLeadOrFollow);
    }

    @Test
    void shouldRestartEveryNodeUnderLoadWithoutAFailedCallOrALostSandbox() {
        cluster.createFunction("rolling", Duration.ofSeconds(10));
        try (SteadyLoad load = new SteadyLoad(cluster, "rolling", RATE, RUN_TIME, DEADLINE)) {
            load.awaitMoreEnds(2 * RATE);
            final SandboxCount sandboxes = SandboxCount.of(cluster.local());
            final int leader = cluster.local().awaitLeader(LIMIT);

            final Map<String, Object> report = rollingRestart().run();

            load.awaitMoreEnds(RATE);
            final List<?> nodes = (List<?>) report.get("nodes");
            assertEquals(cluster.local().nodes().size(), nodes.size());
            assertEquals(
                    leader,
                    ((Map<?, ?>) nodes.get(nodes.size() - 1)).get("node"),
                    "the leader is the last one: " + nodes);
            load.assertAllRan();
            assertEquals(0, sandboxes.gone(), "warm sandboxes that went");
        }
    }

    @Test
    void shouldTouchNothingWhileAMemberIsMissing() {
        final int leader = cluster.local().awaitLeader(LIMIT);
        final LocalProcess missing = cluster.node((leader + 1) % 3);
        final LocalProcess other = cluster.node((leader + 2) % 3);
        final Object before = other.identity();
        missing.stop(LIMIT);

        final UserError refusal = assertThrows(UserError.class, () -> rollingRestart().run());

        assertEquals(1, refusal.getMessage().lines().count());
        assertHas(refusal.getMessage(), "is not running");
        assertEquals(before, other.identity());
        cluster.restartNode((leader + 1) % 3);
    }

    @Test
    void shouldStartAgainANodeAndAWorkerThatWereKilled() {
        try (Supervisor supervisor = new Supervisor(cluster.local(), events::add).start()) {
            final LocalProcess node = cluster.node(cluster.local().awaitLeader(LIMIT));
            final LocalProcess worker = cluster.worker(0);
            eventually(
                    "the supervisor to see them",
                    () -> supervisor.watches(node) && supervisor.watches(worker));
            node.signal(Signal.KILL);
            worker.signal(Signal.KILL);

            eventually(
                    "both to be started again",
                    () ->
                            supervisor.restarts(node) == 1
                                    && supervisor.restarts(worker) == 1
                                    && node.isRunning()
                                    && worker.isRunning());

            cluster.awaitActiveWorkers(WORKERS);
            eventually("the node to lead or follow", cluster::doAllLeadOrFollow);
        }
    }

    /**
     * A JVM that is told to end goes when its hook has closed the cluster, whoever else does so.
     */
    @Test
    void shouldLetTheSecondWhoClosesAClusterWaitUntilItsProcessesHaveEnded() throws Exception {
        final LocalCluster local = LocalCluster.create(oneNode().workers(0));
        local.startNodes();
        local.awaitLeader(LIMIT);
        final ProcessIdentity node = local.node(0).identity().orElseThrow();
        final Thread first = new Thread(local::close, "first");
        first.start();
        eventually(
                "the first to wait for the node's end",
                () -> first.getState() == Thread.State.TIMED_WAITING || !first.isAlive());

        local.close();

        assertFalse(node.isAlive());
        first.join(LIMIT.toMillis());
    }

    private RollingRestart rollingRestart() {
        return new RollingRestart(
                cluster.local(), new RollingRestart.Limits(LIMIT, LIMIT, LIMIT), events::add);
    }
}
