package io.berth.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.client.FunctionSettings;
import io.berth.concurrent.Await;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.cluster.Digests;
import io.berth.ops.cluster.LogPurge;
import io.berth.ops.cluster.SnapshotTool;
import io.berth.ops.local.ClusterStarter;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalClusterContext;
import io.berth.ops.local.Signal;
import io.berth.schemas.protocol.SandboxKind;
import java.time.Duration;
import org.agrona.IoUtil;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What is purged after snapshots is needed by nobody: nodes come back without it. */
@Tag("long")
@Tag("concurrent")
class LogPurgeTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final int SEGMENT = 1 << 20;

    @Test
    void shouldPurgeTheLogOnlyWhereEveryNodeHasTwoSnapshotsAndBringNodesBackWithoutIt() {
        final LocalClusterContext context =
                new LocalClusterContext()
                        .nodes(3)
                        .workers(0)
                        .nodeProperty("berth.log.term", "1m")
                        .nodeProperty("berth.archive.segment", "1m");
        try (LocalCluster cluster = LocalCluster.create(context)) {
            new ClusterStarter(cluster, line -> {}).start();
            final LogPurge purge = new LogPurge(cluster);
            fillLog(cluster, 2 * SEGMENT);
            snapshot(cluster);
            final LogPurge.Purged early = purge.purge(LIMIT);
            assertTrue(early.reason().contains("has 1 snapshots"), early::toText);

            snapshot(cluster);
            final LogPurge.Purged purged = purge.purge(LIMIT);
            assertEquals("", purged.reason());
            assertTrue(purged.position() >= 2 * SEGMENT, purged::toText);
            assertTrue(purged.segments() >= 3 * 2, purged::toText);
            assertEquals(0, purged.snapshots(), purged::toText);

            snapshot(cluster);
            final long recordings = purge.purge(LIMIT).snapshots();
            assertTrue(recordings <= 3 * 2, "nodes delete old snapshots, too: " + recordings);

            comeBack(cluster, (cluster.awaitLeader(LIMIT) + 1) % 3);
            comeBack(cluster, cluster.awaitLeader(LIMIT));
            comeBackWithoutData(cluster, (cluster.awaitLeader(LIMIT) + 1) % 3);

            cluster.node(2).stop(LIMIT);
            final LogPurge.Purged without = purge.purge(Duration.ofMillis(100));
            assertEquals("node 2 is DOWN", without.reason());
        }
    }

    /** Entries that change nothing, as fast as they are answered. */
    private static void fillLog(final LocalCluster cluster, final long bytes) {
        try (AdminSession cell = AdminSession.connect(cluster.handle())) {
            cell.setTenant("t", 10);
            int i = 0;
            while (cluster.view(cluster.awaitLeader(LIMIT)).commitPosition() < bytes) {
                for (int last = i + 200; i < last; i++) {
                    cell.createFunction(
                            new FunctionSettings(
                                    "t",
                                    "f" + i % 50,
                                    SandboxKind.HANDLER,
                                    "x".repeat(200) + "#a.B" + i,
                                    1_000_000_000,
                                    1_000_000_000,
                                    0,
                                    64,
                                    FunctionSettings.NONE_RESERVED,
                                    10));
                }
            }
        }
    }

    private static void snapshot(final LocalCluster cluster) {
        new SnapshotTool(cluster).take(LIMIT, line -> {});
    }

    private static void comeBackWithoutData(final LocalCluster cluster, final int node) {
        kill(cluster, node);
        IoUtil.delete(cluster.node(node).directory().resolve("data").toFile(), false);
        cluster.start(cluster.node(node));
        assertTrue(
                Await.until(LIMIT, () -> "FETCHING".equals(cluster.view(node).role())),
                cluster.node(node)::lastLogLine);
        awaitFollowing(cluster, node);
    }

    private static void comeBack(final LocalCluster cluster, final int node) {
        kill(cluster, node);
        cluster.awaitLeader(LIMIT);
        cluster.start(cluster.node(node));
        awaitFollowing(cluster, node);
    }

    private static void kill(final LocalCluster cluster, final int node) {
        cluster.node(node).keepDown();
        assertTrue(cluster.node(node).signal(Signal.KILL));
        assertTrue(cluster.node(node).awaitExit(LIMIT));
    }

    private static void awaitFollowing(final LocalCluster cluster, final int node) {
        assertTrue(
                Await.until(
                        LIMIT,
                        () ->
                                cluster.view(node).isLeader()
                                        || "FOLLOWER".equals(cluster.view(node).role())),
                "node " + node + " did not come back");
        try (AdminSession cell = AdminSession.connect(cluster.handle())) {
            assertTrue(Digests.markAndCompare(cell, cluster, LIMIT), cluster.views()::toString);
        }
    }
}
