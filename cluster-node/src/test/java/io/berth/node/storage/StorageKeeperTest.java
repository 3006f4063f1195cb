package io.berth.node.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.cluster.CountingHeart;
import io.berth.cluster.NodeStorage;
import io.berth.cluster.StoragePolicy;
import io.berth.node.PlacementContext;
import io.berth.node.TestClient;
import io.berth.node.TestCluster;
import io.berth.node.group.GroupContext;
import io.berth.node.group.GroupHost;
import io.berth.node.member.NodeOperations;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(90)
@Tag("long")
class StorageKeeperTest {
    private static final long MB = 1 << 20;
    private static final int NODES = 3;

    /** Two of what is written at once, what a snapshot waits for, and the two ends. */
    private static final long MAX_FILES = 10;

    @Test
    void shouldKeepTheDisksOfACellBoundedWhileTheLogGrows(@TempDir final Path dir)
            throws Exception {
        final TestCluster cell = new TestCluster(dir, NODES);
        final ConcurrentLinkedQueue<String> log = new ConcurrentLinkedQueue<>();
        final UnsafeBuffer garbage = new UnsafeBuffer(new byte[1_000]);
        final List<GroupHost> nodes = new ArrayList<>();
        try {
            for (int i = 0; i < NODES; i++) {
                final GroupContext context =
                        new PlacementContext(cell.configuration(i))
                                .heartFactory(CountingHeart.factory(heart -> {}))
                                .log(log::add)
                                .snapshotPauseNs(0);
                context.storage().policy(new StoragePolicy(2 * MB, TimeUnit.HOURS.toNanos(1), MB));
                nodes.add(GroupHost.launch(context));
            }
            final Path aeronDir = cell.configuration(0).aeronDir();
            try (TestClient client =
                    new TestClient(
                            cell, aeronDir.resolveSibling(aeronDir.getFileName() + "-client"))) {
                final long elections = NodeOperations.readStatus(aeronDir).elections();
                for (long end = 3 * MB; end <= 18 * MB; end += 3 * MB) {
                    // Else the log is written before the keeper looks, and one snapshot is enough.
                    final long snapshots = snapshots(cell);
                    while (NodeOperations.readStatus(aeronDir).commitPosition() < end) {
                        for (int i = 0; i < 100; i++) {
                            client.send(garbage, garbage.capacity());
                        }
                    }
                    TestCluster.await(
                            60,
                            () -> "a snapshot, and little of the log: " + logFiles(dir),
                            client::poll,
                            () ->
                                    snapshots(cell) > snapshots
                                            && logFiles(dir).stream()
                                                    .allMatch(files -> files <= MAX_FILES));
                }
                assertEquals(elections, NodeOperations.readStatus(aeronDir).elections());
                assertTrue(log.stream().noneMatch(line -> line.startsWith("disk")), log::toString);
            }
        } finally {
            CloseHelper.quietCloseAll(nodes);
        }
    }

    @Test
    void shouldGoOnWithoutASnapshotThatDoesNotFit(@TempDir final Path dir) throws Exception {
        final TestCluster cell = new TestCluster(dir, 1);
        final Path aeronDir = cell.configuration(0).aeronDir();
        final ConcurrentLinkedQueue<String> log = new ConcurrentLinkedQueue<>();
        final GroupContext context =
                new PlacementContext(cell.configuration(0))
                        .heartFactory(CountingHeart.factory(heart -> {}))
                        .log(log::add)
                        .keepsStorage(false);
        context.storage().set(3 * MB, NodeStorage.Level.LOW, false);
        try (GroupHost node = GroupHost.launch(context);
                TestClient client =
                        new TestClient(
                                cell,
                                aeronDir.resolveSibling(aeronDir.getFileName() + "-client"))) {
            assertTrue(NodeOperations.requestSnapshot(aeronDir));
            TestCluster.await(
                    30,
                    () -> "it says why: " + log,
                    client::poll,
                    () -> log.toString().contains("only 3 MiB are free on the disk"));
            client.queryStatusUntilAnswered();
            assertEquals(0, NodeOperations.snapshotCount(aeronDir));
        }
    }

    @Test
    void shouldFreeTheLogAndCopyNoCheckpointWhileTheServiceLacksSpace(@TempDir final Path dir)
            throws Exception {
        final TestCluster cell = new TestCluster(dir, 1);
        final Path aeronDir = cell.configuration(0).aeronDir();
        final Path nodeDir = cell.configuration(0).nodeDir();
        final ConcurrentLinkedQueue<String> log = new ConcurrentLinkedQueue<>();
        final UnsafeBuffer garbage = new UnsafeBuffer(new byte[1_000]);
        final GroupContext context =
                new PlacementContext(cell.configuration(0))
                        .heartFactory(CountingHeart.factory(heart -> {}))
                        .log(log::add)
                        .snapshotPauseNs(0)
                        .keepsStorage(false);
        try (GroupHost node = GroupHost.launch(context);
                TestClient client =
                        new TestClient(
                                cell,
                                aeronDir.resolveSibling(aeronDir.getFileName() + "-client"))) {
            while (NodeOperations.readStatus(aeronDir).commitPosition() < 3 * MB) {
                for (int i = 0; i < 100; i++) {
                    client.send(garbage, garbage.capacity());
                }
            }
            context.keepsStorage(true).serviceNeeds(Long.MAX_VALUE / 4);

            try (StorageKeeper keeper = StorageKeeper.startFor(context)) {
                TestCluster.await(
                        30,
                        () -> "two snapshots",
                        client::poll,
                        () -> NodeOperations.snapshotCount(aeronDir) >= 2);
            }

            Checkpoints.install(
                    new Checkpoint(Files.createDirectory(dir.resolve("draft")), List.of()),
                    nodeDir,
                    NodeLog.snapshots(nodeDir.resolve("cluster")).get(0));
            try (BackupKeeper keeper = BackupKeeper.startFor(context, () -> {})) {
                TestCluster.await(
                        30,
                        () -> "the backup to be refused: " + log,
                        client::poll,
                        () ->
                                log.stream()
                                        .anyMatch(
                                                line ->
                                                        line.matches(
                                                                "warning: no backup .* MiB are needed")));
            }
        }
    }

    /** That every node has taken. */
    private static long snapshots(final TestCluster cell) {
        return IntStream.range(0, NODES)
                .mapToLong(
                        i ->
                                NodeOperations.readStatus(cell.configuration(i).aeronDir())
                                        .snapshots())
                .min()
                .orElseThrow();
    }

    /** Of each node, files of 1 MiB of the log; it is the first recording of every archive. */
    private static List<Long> logFiles(final Path dir) {
        final List<Long> counts = new ArrayList<>();
        for (int i = 0; i < NODES; i++) {
            try (Stream<Path> files = Files.list(dir.resolve("node-" + i).resolve("archive"))) {
                counts.add(
                        files.filter(file -> file.getFileName().toString().startsWith("0-"))
                                .count());
            } catch (final IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return counts;
    }
}
