package io.berth.system;

import static io.berth.system.TestCluster.eventually;
import static io.berth.system.TestCluster.parse;
import static io.berth.system.TestCluster.threeNodes;
import static io.berth.testing.Texts.assertHas;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.client.InvocationResult;
import io.berth.client.InvokeOptions;
import io.berth.config.IngressEndpoints;
import io.berth.node.control.ControlClient;
import io.berth.ops.local.LocalProcess;
import io.berth.ops.local.NodeView;
import io.berth.ops.local.Signal;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Planned fail-overs. With patient timeouts, an election that waits for one takes seconds. */
@Tag("long")
@Timeout(300)
class StepDownTest {
    @AutoClose private final TestCluster cluster = TestCluster.of(threeNodes());

    @Test
    void shouldElectEachNamedSuccessorInOneTermAndFailNoCall() {
        cluster.createFunction("f", Duration.ofSeconds(5));
        final AtomicBoolean isOver = new AtomicBoolean();
        final CompletableFuture<Void> calls = CompletableFuture.runAsync(() -> callUntil(isOver));
        try {
            for (final int step : new int[] {1, 2, 2, 1}) {
                final NodeView before = cluster.leader();
                final int successor = (before.node() + step) % 3;

                final JsonNode report =
                        parse(
                                cluster.berthByAddress()
                                        .ok(
                                                "cluster step-down --json - --to",
                                                "node-" + successor));

                assertEquals(successor, report.get("leader").asInt());
                assertEquals(successor, cluster.leader().node());
                assertEquals(before.term() + 1, cluster.leader().term());
                assertTrue(report.get("gapMs").asLong() > 0, report::toString);
            }
        } finally {
            isOver.set(true);
        }
        calls.join();
        for (final LocalProcess node : cluster.local().nodes()) {
            assertHas(TestCluster.read(node.logFile()), "the leader has stepped down");
        }
        cluster.awaitNothingHeld();
        cluster.assertSound();
    }

    @Test
    void shouldRefuseToEndangerTheMajorityUntilTheMissingNodeIsRestarted() {
        final NodeView leader = cluster.leader();
        final int missing = (leader.node() + 1) % 3;
        final int other = (leader.node() + 2) % 3;
        cluster.strike(Signal.KILL, cluster.node(missing));
        eventually("the node to exit", () -> !cluster.node(missing).isRunning());

        cluster.berth().expect(1, "cluster step-down").has("refusing", "no majority");
        cluster.berth().expect(1, "cluster step-down --from", other).has("refusing");
        cluster.berthByAddress().expect(1, "cluster restart", other).has("refusing");
        cluster.berth().expect(2, "cluster restart 7").has("no node 7");
        assertEquals(leader.term(), cluster.leader().term());

        assertHas(cluster.berth().ok("cluster restart", missing), "was down", "has the same state");
        assertHas(
                cluster.berthByAddress().ok("cluster restart", leader.node()),
                "has stepped down",
                "has the same state",
                "gap:");
        assertNotEquals(leader.node(), cluster.leader().node());
        cluster.assertSound();
    }

    @Test
    void shouldKeepServingIfTheSuccessorDiesDuringTheStepDown() throws IOException {
        cluster.createFunction("f", Duration.ofSeconds(5));
        final NodeView leader = cluster.leader();
        final int successor = (leader.node() + 1) % 3;
        final List<ControlClient> nodes =
                IngressEndpoints.addresses(cluster.ingress()).stream()
                        .map(address -> new ControlClient(address, null))
                        .toList();
        for (final ControlClient node : nodes) {
            node.preferLeader(successor);
        }
        cluster.strike(Signal.KILL, cluster.node(successor));
        eventually("the node to exit", () -> !cluster.node(successor).isRunning());

        // Whether the leader still steps down depends on whether the log has grown since the kill.
        try {
            nodes.get(leader.node()).stepDown(leader.term(), successor);
        } catch (final IOException refusal) {
            assertHas(refusal.getMessage(), "has not caught up");
        }

        final InvocationResult result =
                cluster.invoke("f", Duration.ofMillis(1), Duration.ofSeconds(60)).join();
        assertTrue(result.isOk(), result::toString);
        cluster.restartNode(successor);
        cluster.assertSound();
    }

    @Test
    void shouldNotSpareAHostThatTheEventStoreNeeds() {
        try (TestCluster withStore = TestCluster.of(threeNodes().eventMembers(3))) {
            final LocalProcess member = withStore.local().eventMembers().get(0);
            withStore.strike(Signal.KILL, member);
            eventually("the member to exit", () -> !member.isRunning());

            withStore
                    .berth()
                    .expect(1, "cluster step-down --from 1")
                    .has("event store are no majority");
            eventually(
                    "the other members to have a leader",
                    () -> withStore.berth().run("cluster step-down --from 0").code() == 0);
        }
    }

    private void callUntil(final AtomicBoolean isOver) {
        final InvokeOptions logged = InvokeOptions.defaults().withMayBook(false);
        while (!isOver.get()) {
            final InvocationResult result =
                    cluster.invoke(TestCluster.TENANT + "/f", Duration.ofMillis(1), logged).join();
            assertTrue(result.isOk(), result::toString);
        }
    }
}
