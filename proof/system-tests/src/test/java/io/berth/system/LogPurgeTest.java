package io.berth.system;

import static io.berth.system.TestCluster.threeNodes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.client.FunctionSettings;
import io.berth.concurrent.Await;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.cluster.LogPurge;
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

    private TestCluster cluster;
    private LocalCluster local;

    @Test
    void shouldPurgeTheLogOnlyWhereEveryNodeHasTwoSnapshotsAndBringNodesBackWithoutIt() {
        final LocalClusterContext context =
                threeNodes()
                        .workers(0)
                        .nodeProperty("berth.log.term", "1m")
                        .nodeProperty("berth.archive.segment", "1m");
        try (TestCluster started = TestCluster.of(context)) {
            cluster = started;
            local = started.local();
            final LogPurge purge = new LogPurge(local);
            fillLog(2 * SEGMENT);
            cluster.takeSnapshot();
            final LogPurge.Purged early = purge.purge(LIMIT);
            assertTrue(early.reason().contains("has 1 snapshots"), early::toText);

            cluster.takeSnapshot();
            final LogPurge.Purged purged = purge.purge(LIMIT);
            assertEquals("", purged.reason());
            assertTrue(purged.position() >= 2 * SEGMENT, purged::toText);
            assertTrue(purged.segments() >= 3 * 2, purged::toText);
            assertEquals(0, purged.snapshots(), purged::toText);

            cluster.takeSnapshot();
            final long recordings = purge.purge(LIMIT).snapshots();
            assertTrue(recordings <= 3 * 2, "nodes delete old snapshots, too: " + recordings);

            comeBack((local.awaitLeader(LIMIT) + 1) % 3);
            comeBack(local.awaitLeader(LIMIT));
            comeBackWithoutData((local.awaitLeader(LIMIT) + 1) % 3);

            cluster.node(2).stop(LIMIT);
            final LogPurge.Purged without = purge.purge(Duration.ofMillis(100));
            assertEquals("node 2 is DOWN", without.reason());
        }
    }

    /** Entries that change nothing, as fast as they are answered. */
    private void fillLog(final long bytes) {
        try (AdminSession operator = AdminSession.connect(local.handle())) {
            operator.setTenant("t", 10);
            int i = 0;
            while (local.view(local.awaitLeader(LIMIT)).commitPosition() < bytes) {
                for (int last = i + 200; i < last; i++) {
                    operator.createFunction(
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

    private void comeBackWithoutData(final int node) {
        kill(node);
        IoUtil.delete(cluster.node(node).directory().resolve("data").toFile(), false);
        local.start(cluster.node(node));
        assertTrue(
                Await.until(LIMIT, () -> "FETCHING".equals(local.view(node).role())),
                cluster.node(node)::lastLogLine);
        awaitFollowing(node);
    }

    private void comeBack(final int node) {
        kill(node);
        local.awaitLeader(LIMIT);
        local.start(cluster.node(node));
        awaitFollowing(node);
    }

    private void kill(final int node) {
        cluster.node(node).keepDown();
        assertTrue(cluster.node(node).signal(Signal.KILL));
        assertTrue(cluster.node(node).awaitExit(LIMIT));
    }

    private void awaitFollowing(final int node) {
        cluster.await(
                "node " + node + " to come back",
                () -> local.view(node).isLeader() || "FOLLOWER".equals(local.view(node).role()));
        cluster.newOperator();
        assertTrue(cluster.haveOneState(), local.views()::toString);
    }
}
