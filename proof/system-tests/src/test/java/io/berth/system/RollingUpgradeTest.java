package io.berth.system;

import static io.berth.system.TestCluster.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.client.InvocationResult;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.cluster.FeatureLevels;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalClusterContext;
import io.berth.ops.local.LocalProcess;
import io.berth.ops.local.NodeView;
import io.berth.placement.state.FeatureLevel;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A cell of a release is brought to this version node by node, while it works. */
@Tag("long")
class RollingUpgradeTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private Released release;
    private MixedFleet mixed;
    private LocalCluster cluster;

    @ParameterizedTest(name = "{0}")
    @MethodSource("io.berth.system.Released#all")
    void shouldDecideAsOneInAMixedCellAndStopTheOldNodeWhereTheLevelIsRaised(final Released from)
            throws Exception {
        release = from;
        try (MixedFleet started =
                new MixedFleet(release, release.runNodes(new LocalClusterContext().nodes(3)))) {
            mixed = started;
            cluster = mixed.fleet.local();
            for (final String side : MixedFleet.SIDES) {
                mixed.createFunctionOn(side);
            }
            assertWorksAt(release.level());

            final int old = cluster.awaitLeader(LIMIT);
            for (int node = 0; node < 3; node++) {
                if (node != old) {
                    ReleasedProcess.update(cluster.node(node).directory());
                    restart(node);
                    assertWorksAt(release.level());
                }
            }
            assertFeaturesWork();
            restart(old);
            final int leader = mixed.fleet.awaitLeaderOtherThan(old);
            assertWorksAt(release.level());
            assertFeaturesWork();
            assertEquals(
                    "node " + old + " runs an older version",
                    new FeatureLevels(cluster.views()).obstacle(release.level() + 1));

            stop(cluster.node(old));
            // A release's level stays the newest until this version opens another.
            if (FeatureLevel.NEWEST > release.level()) {
                raiseLevelWithout(old, leader, FeatureLevel.NEWEST);
            }
            ReleasedProcess.update(cluster.node(old).directory());
            mixed.fleet.restartNode(old);
            assertWorksAt(FeatureLevel.NEWEST);
            assertFeaturesWork();
            assertNull(new FeatureLevels(cluster.views()).obstacle(FeatureLevel.NEWEST));
        }
    }

    private void raiseLevelWithout(final int old, final int leader, final int level) {
        try (AdminSession operator = mixed.fleet.newOperator()) {
            operator.setFeatureLevel(level);
        }
        restart(leader);
        cluster.start(cluster.node(old));
        eventually("the old node to end", () -> !cluster.node(old).isRunning());
    }

    private void restart(final int node) {
        stop(cluster.node(node));
        mixed.fleet.restartNode(node);
    }

    private static void stop(final LocalProcess process) {
        assertTrue(process.stop(LIMIT), process.name() + " runs on");
    }

    /** Both clients are served by both workers, and all nodes have one state and this level. */
    private void assertWorksAt(final int level) throws Exception {
        for (final String side : MixedFleet.SIDES) {
            final InvocationResult result =
                    mixed.fleet.invoke(side, Duration.ofMillis(1), LIMIT).get();
            assertTrue(result.isOk(), result::message);
            ReleasedPeersTest.callWithReleasedClient(release, mixed.fleet, side);
        }
        mixed.fleet.assertSound();
        for (final NodeView view : cluster.views()) {
            assertEquals(level, view.featureLevel(), view::toString);
        }
    }

    /** Puts bookings, shared sandboxes and aliases into the log, if the release has them. */
    private void assertFeaturesWork() throws Exception {
        if (!release.equals(Released.first())) {
            mixed.runEachClient(PeerScenarios.SyntheticFunctions.class);
            mixed.fleet.assertSound();
        }
    }
}
