package io.berth.system;

import static io.berth.system.TestCluster.TENANT;
import static io.berth.system.TestCluster.eventually;
import static io.berth.testing.Texts.assertHas;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.client.AdminClient;
import io.berth.client.BerthClient;
import io.berth.client.FunctionSettings;
import io.berth.client.InvocationResult;
import io.berth.cluster.OldPeers;
import io.berth.cluster.ServiceCounters;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.cluster.FeatureLevels;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalClusterContext;
import io.berth.ops.local.LocalProcess;
import io.berth.ops.local.NodeView;
import io.berth.placement.state.FeatureLevel;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A cell of a release is brought to this version node by node, while it works. */
@Tag("long")
class RollingUpgradeTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private Released release;
    private MixedFleet mixed;
    private LocalCluster cluster;

    @ParameterizedTest(name = "{0}")
    @MethodSource("io.berth.system.Released#peers")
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

    @Test
    void shouldNotStartANodeBesideNodesOfAnOlderRelease() throws Exception {
        final Released older = Released.refused().get(Released.refused().size() - 1);
        try (LocalCluster old =
                LocalCluster.create(
                        older.runNodes(new LocalClusterContext().nodes(3).workers(0)))) {
            old.nodes().forEach(old::start);
            final LocalProcess follower = old.node((old.awaitLeader(LIMIT) + 1) % 3);
            stop(follower);
            ReleasedProcess.update(follower.directory());

            old.start(follower);

            assertTrue(follower.awaitExit(LIMIT));
            assertHas(
                    follower.lastLogLine(), "is older than release 0.5: " + OldPeers.UPGRADE_STEP);
        }
    }

    /** Release 0.5 never raises a level by itself, so it may still run a cluster of any release. */
    @ParameterizedTest
    @ValueSource(ints = {2, 4})
    void shouldRaiseAnOldLevelWithTheFirstUpgradedLeader(final int level) throws Exception {
        release = Released.peers().get(0);
        final Released creator = Released.all().get(level - 1);
        try (LocalCluster old =
                LocalCluster.create(
                        creator.runNodes(new LocalClusterContext().nodes(3).workers(1)))) {
            old.nodes().forEach(old::start);
            old.awaitLeader(LIMIT);
            try (AdminSession operator = AdminSession.connect(old.handle(), LIMIT)) {
                operator.createFunction(FunctionSettings.defaults(TENANT, "echo"));
            }
            for (final LocalProcess node : old.nodes()) {
                stop(node);
                ReleasedProcess.switchTo(release, node.directory());
            }
            old.nodes().forEach(old::start);
            old.start(old.worker(0));
            final int leader = old.awaitLeader(LIMIT);
            final LocalProcess first = old.node((leader + 1) % 3);
            stop(first);
            ReleasedProcess.update(first.directory());
            old.start(first);
            assertServesAt(level, old);

            // One follower stays at 0.5, and is stopped so that it cannot win the election.
            final LocalProcess last = old.node((leader + 2) % 3);
            stop(last);
            stop(old.node(leader));
            ReleasedProcess.update(old.node(leader).directory());
            old.start(old.node(leader));
            old.awaitLeader(LIMIT);
            old.start(last);
            assertServesAt(FeatureLevel.OLDEST_SERVED, old);
        }
    }

    private static void assertServesAt(final int level, final LocalCluster nodes) {
        try (BerthClient client = BerthClient.connect(nodes.ingress())) {
            eventually(
                    "a call to run",
                    () -> client.invoke(TENANT + "/echo", new byte[0]).join().isOk());
        }
        try (AdminClient operator = AdminClient.connect(nodes.ingress(), LIMIT)) {
            eventually(
                    "all nodes at level " + level,
                    () -> nodes.views().stream().allMatch(view -> view.featureLevel() == level));
            final long digest = operator.markDigest().structuralDigest();
            for (final LocalProcess node : nodes.nodes()) {
                eventually(
                        "the digest of " + node.name(),
                        () ->
                                node.counter(ServiceCounters.Kind.DIGEST_STRUCTURAL.typeId())
                                        == digest);
            }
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

    /** Puts bookings, shared sandboxes and aliases into the log. */
    private void assertFeaturesWork() throws Exception {
        mixed.runEachClient(PeerScenarios.SyntheticFunctions.class);
        mixed.fleet.assertSound();
    }
}
