package io.berth.node.group;

import static io.berth.testing.Texts.assertHas;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.cluster.RecordingLog;
import io.berth.node.PlacementContext;
import io.berth.node.TestClient;
import io.berth.node.TestCluster;
import io.berth.node.member.MemberEndpoints;
import io.berth.node.member.Membership;
import io.berth.node.member.NodeConfiguration;
import io.berth.node.member.NodeOperations;
import io.berth.node.member.NodeStartException;
import io.berth.node.member.NodeStatus;
import io.berth.node.storage.NodeLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.agrona.IoUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Real nodes: what is asked and fetched is Aeron's. */
@Timeout(120)
@Tag("long")
@Tag("concurrent")
class NodeRejoinTest {
    private static final int NODES = 3;
    private static final int LIMIT_S = 60;

    /** Of the log in the tests' nodes. */
    private static final int SEGMENT = 1 << 20;

    private final ConcurrentLinkedQueue<String> log = new ConcurrentLinkedQueue<>();
    private final GroupHost[] nodes = new GroupHost[NODES];
    @TempDir private Path dir;

    @AfterEach
    void close() {
        CloseHelper.quietCloseAll(nodes);
    }

    @Test
    void shouldLetAllNodesOfANewCellStartAndOneComeBackWithoutDataBeforeAnySnapshot()
            throws Exception {
        final TestCluster cell = new TestCluster(dir, NODES);
        final List<CompletableFuture<Void>> rejoins = new ArrayList<>();
        for (int i = 0; i < NODES; i++) {
            final NodeConfiguration configuration = cell.configuration(i);
            rejoins.add(
                    CompletableFuture.runAsync(
                            () -> {
                                NodeRejoin.run(configuration, log::add, () -> false);
                                nodes[configuration.nodeId()] = launch(configuration);
                            },
                            work -> new Thread(work).start()));
        }
        for (final CompletableFuture<Void> rejoin : rejoins) {
            rejoin.get(LIMIT_S, TimeUnit.SECONDS);
        }
        final int leader = awaitLeader();
        final int emptied = (leader + 1) % NODES;
        final NodeConfiguration configuration = empty(cell, emptied);
        assertRefusesToFetchWithFiveMembers(cell, emptied);
        NodeRejoin.run(configuration, log::add, () -> false);
        awaitFollowing(configuration, status(leader).commitPosition());
    }

    /** A node without data has no record of the members, so only the leader can tell it. */
    private void assertRefusesToFetchWithFiveMembers(final TestCluster cell, final int node)
            throws IOException {
        final String[] five =
                new TestCluster(Files.createDirectory(dir.resolve("five")), 5).members.split("\\|");
        final Properties properties = cell.properties(node);
        properties.setProperty(
                MemberEndpoints.KEY, String.join("|", cell.members, five[3], five[4]));
        final NodeConfiguration changed = NodeConfiguration.load(cell.write(properties));

        final NodeStartException refusal =
                assertThrows(
                        NodeStartException.class,
                        () -> NodeRejoin.run(changed, log::add, () -> false));

        assertEquals(NodeStartException.EXIT_CONFIGURATION, refusal.exitCode());
        assertHas(refusal.getMessage(), "lists 5 node(s), but the cluster has 3");
        assertFalse(Membership.hasData(changed.nodeDir()));
    }

    /** Cut off once, and with a leader that restarts meanwhile. */
    @Test
    void shouldFetchSnapshotAndLogFromTheLeaderWhereTheOthersHavePurgedTheirs() throws Exception {
        final TestCluster cell = new TestCluster(dir, NODES);
        for (int i = 0; i < NODES; i++) {
            nodes[i] = launch(cell.configuration(i));
        }
        final int leader = awaitLeader();
        final int emptied = (leader + 1) % NODES;
        fillAndPurge(cell, leader, -1);
        final NodeConfiguration configuration = empty(cell, emptied);
        final long committed = status(leader).commitPosition();

        NodeRejoin.run(configuration, log::add, () -> hasLogged("fetching the snapshot"));
        assertFalse(Membership.hasData(configuration.nodeDir()));
        log.clear();
        final CompletableFuture<Void> rejoin =
                CompletableFuture.runAsync(
                        () -> NodeRejoin.run(configuration, log::add, () -> false));
        TestCluster.await(
                LIMIT_S, log::toString, () -> {}, () -> hasLogged("fetching the snapshot"));
        nodes[leader].close();
        nodes[leader] = launch(cell.configuration(leader));
        rejoin.get(LIMIT_S, TimeUnit.SECONDS);

        assertTrue(hasLogged("was interrupted"));
        assertTrue(Membership.hasData(configuration.nodeDir()));
        try (RecordingLog terms =
                new RecordingLog(configuration.nodeDir().resolve("cluster").toFile(), false)) {
            assertTrue(terms.getLatestSnapshot(0).logPosition > SEGMENT);
        }
        awaitFollowing(configuration, committed);
    }

    private NodeConfiguration empty(final TestCluster cell, final int node) {
        nodes[node].close();
        final NodeConfiguration configuration = cell.configuration(node);
        IoUtil.delete(configuration.nodeDir().toFile(), false);
        return configuration;
    }

    private void awaitFollowing(final NodeConfiguration configuration, final long committed) {
        final int node = configuration.nodeId();
        nodes[node] = launch(configuration);
        TestCluster.await(
                LIMIT_S,
                () -> "the emptied node follows: " + status(node) + log,
                () -> {},
                () ->
                        "FOLLOWER".equals(status(node).role())
                                && status(node).isSettled()
                                && status(node).commitPosition() >= committed);
        assertEquals(status(awaitLeader()).leadershipTermId(), status(node).leadershipTermId());
    }

    @Test
    void shouldComeBackAfterTheOthersHavePurgedWhatItLacks() throws Exception {
        final TestCluster cell = new TestCluster(dir, NODES);
        for (int i = 0; i < NODES; i++) {
            nodes[i] = launch(cell.configuration(i));
        }
        final int leader = awaitLeader();
        final int late = (leader + 1) % NODES;
        final NodeConfiguration configuration = cell.configuration(late);
        nodes[late].close();
        fillAndPurge(cell, leader, late);
        final long committed = status(leader).commitPosition();
        beAway(configuration.nodeDir().resolve("archive"));

        NodeRejoin.run(configuration, log::add, () -> false);

        assertTrue(hasLogged("fetching the log again"));
        assertFalse(Files.exists(configuration.nodeDir().resolve("outdated")));
        awaitFollowing(configuration, committed);
    }

    private static void beAway(final Path archiveDir) throws IOException {
        try (Stream<Path> files = Files.list(archiveDir)) {
            files.forEach(file -> assertTrue(file.toFile().setLastModified(0)));
        }
    }

    private boolean hasLogged(final String text) {
        return log.stream().anyMatch(line -> line.contains(text));
    }

    @Test
    void shouldTakeNoPartWhileOthersAreSilentAndEndWhenItIsToStop() throws Exception {
        final TestCluster cell = new TestCluster(dir, NODES);
        final long startNs = System.nanoTime();

        NodeRejoin.run(
                cell.configuration(0),
                log::add,
                () -> System.nanoTime() - startNs > TimeUnit.SECONDS.toNanos(1));

        assertFalse(Membership.hasData(cell.configuration(0).nodeDir()));
    }

    private GroupHost launch(final NodeConfiguration configuration) {
        return GroupHost.launch(new PlacementContext(configuration).log(log::add));
    }

    /** More than a segment of log on all nodes, then snapshots, then no more log before them. */
    private void fillAndPurge(final TestCluster cell, final int leader, final int without) {
        final Path clientDir =
                cell.configuration(leader).aeronDir().resolveSibling("rejoin-" + dir.hashCode());
        try (TestClient client = new TestClient(cell, clientDir)) {
            final UnsafeBuffer garbage = new UnsafeBuffer(new byte[1_000]);
            while (status(leader).commitPosition() < 2 * SEGMENT) {
                client.send(garbage, garbage.capacity());
                client.poll();
            }
            assertTrue(NodeOperations.requestSnapshot(aeronDir(leader)));
            for (int i = 0; i < NODES; i++) {
                final int node = i;
                if (node == without) {
                    continue;
                }
                TestCluster.await(
                        LIMIT_S,
                        () -> "a snapshot of node " + node,
                        client::poll,
                        () -> !NodeLog.snapshots(clusterDir(node)).isEmpty());
                try (NodeLog nodeLog = NodeLog.open(clusterDir(node), aeronDir(node))) {
                    final long position = NodeLog.snapshots(clusterDir(node)).get(0);
                    assertTrue(nodeLog.purge(position).segments() > 0);
                }
            }
        }
    }

    private Path aeronDir(final int node) {
        return nodes[node].context().configuration().aeronDir();
    }

    private Path clusterDir(final int node) {
        return nodes[node].context().configuration().nodeDir().resolve("cluster");
    }

    private NodeStatus status(final int node) {
        return NodeOperations.readStatus(aeronDir(node));
    }

    private int awaitLeader() {
        final int[] leader = {-1};
        TestCluster.await(
                LIMIT_S,
                () -> "a leader: " + log,
                () -> {},
                () -> {
                    for (int i = 0; i < NODES; i++) {
                        leader[0] = status(i).isLeader() ? i : leader[0];
                    }
                    return leader[0] >= 0;
                });
        return leader[0];
    }
}
