package io.berth.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.client.FunctionSettings;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.cluster.ClusterBackup;
import io.berth.ops.cluster.ClusterRestore;
import io.berth.ops.local.ClusterStarter;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalClusterContext;
import io.berth.registry.restore.KeyCheck;
import io.berth.schemas.protocol.SandboxKind;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * This version restores a release's backup whose snapshot has several segments. Those in {@code
 * large-backups} were taken by the first test, from nodes of releases that no longer run as peers.
 */
@Tag("long")
@Tag("concurrent")
class ReleasedBackupTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final int FUNCTIONS = 1_700;

    /** They make a function large. */
    private static final String LABELS =
            IntStream.range(10, 22)
                    .mapToObj(i -> "l".repeat(30) + i)
                    .collect(Collectors.joining(","));

    @TempDir private Path backup;

    @ParameterizedTest(name = "{0}")
    @MethodSource("io.berth.system.Released#peers")
    void shouldRestoreASnapshotOfSeveralSegmentsWithThisVersion(final Released release)
            throws IOException {
        try (LocalCluster cluster = LocalCluster.create(release.runNodes(oneSmallNode()))) {
            new ClusterStarter(cluster, line -> {}).start();
            try (AdminSession cell = AdminSession.connect(cluster.handle(), LIMIT)) {
                for (int i = 0; i < FUNCTIONS; i++) {
                    cell.createFunction(
                            FunctionSettings.defaults("t", "f".repeat(50) + i)
                                    .with(
                                            function -> {
                                                function.labels = LABELS;
                                                function.kind = SandboxKind.HANDLER;
                                                function.code = "/" + "j".repeat(230) + ".jar#a.B";
                                            }));
                }
                new ClusterBackup(cluster, line -> {}).take(backup);
                cell.createFunction(FunctionSettings.defaults("t", "lost"));
            }
            cluster.stop();
            ReleasedProcess.update(cluster.node(0).directory());
            assertRestores(release, cluster);
        }
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("io.berth.system.Released#refused")
    void shouldRestoreAStoredSnapshotOfSeveralSegments(final Released release) throws IOException {
        Released.unzip(Released.resource("/large-backups/" + release.commit() + ".zip"), backup);
        try (LocalCluster cluster = LocalCluster.create(oneSmallNode())) {
            assertRestores(release, cluster);
        }
    }

    private static LocalClusterContext oneSmallNode() {
        return new LocalClusterContext()
                .nodes(1)
                .workers(0)
                .nodeProperty("berth.log.term", "1m")
                .nodeProperty("berth.archive.segment", "1m");
    }

    private void assertRestores(final Released release, final LocalCluster cluster) {
        final List<String> files = List.of(backup.resolve("archive").toFile().list());
        assertTrue(files.stream().anyMatch(name -> name.endsWith("-1048576.rec")), files::toString);

        final ClusterRestore restore = new ClusterRestore(cluster, line -> {});
        restore.raise(restore.replace(backup, KeyCheck.NONE), Duration.ZERO);

        try (AdminSession cell = AdminSession.connect(cluster.handle(), LIMIT)) {
            assertEquals(FUNCTIONS, cell.status().functions());
        }
        assertEquals(release.servedLevel(), cluster.view(0).featureLevel());
    }
}
