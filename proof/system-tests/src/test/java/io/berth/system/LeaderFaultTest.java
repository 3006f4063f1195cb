package io.berth.system;

import static io.berth.system.TestCluster.productionNodes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.client.CellStatus;
import io.berth.ops.local.LocalProcess;
import io.berth.ops.local.Signal;
import io.berth.testing.Eventually;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Nodes die and come back under load: every call runs, warm sandboxes stay, all nodes hold one
 * state.
 */
@Tag("long")
class LeaderFaultTest {
    private static final Duration RUN_TIME = Duration.ofMillis(20);
    private static final Duration DEADLINE = Duration.ofSeconds(60);
    private static final int RATE = 150;

    @AutoClose private TestCluster cluster;
    private SteadyLoad load;

    private void start(final int workers) {
        cluster = TestCluster.of(productionNodes().workers(workers));
        cluster.createFunction("f", Duration.ofSeconds(10));
        load = cluster.own(new SteadyLoad(cluster, "f", RATE, RUN_TIME, DEADLINE));
    }

    private void assertSound() {
        cluster.awaitNothingHeld();
        cluster.assertSound();
    }

    @Test
    void shouldEndEveryInvocationWhenTheLeaderIsKilledUnderLoad() {
        start(2);
        load.awaitMoreEnds(2 * RATE);
        final int leader = cluster.local().awaitLeader(DEADLINE);
        assertTrue(cluster.node(leader).signal(Signal.KILL));
        cluster.awaitLeaderOtherThan(leader);
        load.awaitMoreEnds(2 * RATE);
        // At once: stale mark files of the killed process must not stand in the way.
        cluster.restartNode(leader);
        load.awaitMoreEnds(RATE);
        load.assertAllRan();
        assertSound();
    }

    @Test
    void shouldHandOverWhenTheLeaderIsEndedGracefully() {
        start(1);
        load.awaitMoreEnds(RATE);
        final int leader = cluster.local().awaitLeader(DEADLINE);
        final LocalProcess process = cluster.node(leader);
        assertTrue(process.signal(Signal.TERM));
        cluster.awaitLeaderOtherThan(leader);
        assertTrue(process.awaitExit(Duration.ofSeconds(15)), "the leader did not end on SIGTERM");
        cluster.restartNode(leader);
        load.awaitMoreEnds(RATE);
        load.assertAllRan();
        assertSound();
    }

    @Test
    void shouldGoOnWithWarmSandboxesWhenAllNodesAreKilledAtOnce() {
        start(2);
        load.awaitMoreEnds(2 * RATE);
        final long startedBefore = cluster.local().sumOfWorkers("berth-worker-sandboxes-started");
        cluster.restartNodes(Signal.KILL);
        load.awaitMoreEnds(2 * RATE);
        load.assertAllRan();
        final CellStatus status = cluster.status();
        assertEquals(0, status.lost(), () -> "lost invocations: " + status);
        // The backlog of the outage may start more; no warm one may have been given up.
        assertTrue(startedBefore > 0);
        Eventually.await(
                Duration.ofSeconds(20),
                () -> "all starts to end, with no sandbox stopped",
                () ->
                        cluster.local().sumOfWorkers("berth-worker-sandboxes-started")
                                == cluster.local().sumOfWorkers("berth-worker-sandboxes"));
        assertSound();
    }

    @Test
    void shouldKeepClientsAndWorkersWhenARestartedNodeWins() {
        start(2);
        load.awaitMoreEnds(RATE);
        final int leader = cluster.local().awaitLeader(DEADLINE);
        // Restart both followers, so that whoever wins next is a restarted node.
        IntStream.range(0, 3)
                .filter(node -> node != leader)
                .forEach(
                        node -> {
                            cluster.node(node).signal(Signal.KILL);
                            assertTrue(cluster.node(node).awaitExit(DEADLINE));
                            cluster.restartNode(node);
                        });
        cluster.node(leader).signal(Signal.KILL);
        cluster.awaitLeaderOtherThan(leader);
        load.awaitMoreEnds(2 * RATE);
        cluster.restartNode(leader);
        load.assertAllRan();
        final CellStatus status = cluster.status();
        assertEquals(0, status.lost(), () -> "lost invocations: " + status);
        assertEquals(2, status.workersActive());
        assertSound();
    }
}
