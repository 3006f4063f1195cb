package io.berth.node.repair;

import static io.berth.testing.Texts.assertHas;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.protocol.DataHeaderFlyweight;
import io.berth.code.FileTrees;
import io.berth.node.PlacementContext;
import io.berth.node.TestCluster;
import io.berth.node.disk.LogSync;
import io.berth.node.disk.Recovery;
import io.berth.node.disk.Scrub;
import io.berth.node.group.GroupContext;
import io.berth.node.group.GroupHost;
import io.berth.node.group.NodeRejoin;
import io.berth.node.member.Membership;
import io.berth.node.member.NodeConfiguration;
import io.berth.node.member.NodeOperations;
import io.berth.node.member.NodeStartException;
import io.berth.storage.DiskFaults;
import io.berth.storage.DurableFiles;
import io.berth.testing.Program;
import java.io.Closeable;
import java.io.IOException;
import java.io.SyncFailedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.agrona.BitUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A full disk and failed syncs, met by the data of a real node. */
@Timeout(120)
class DiskFaultTest {
    private static final String SEGMENT = "archive/0-0.rec";
    private static final String MARK = "archive/synced";
    private static final String TERMS = "cluster/recording.log";

    @TempDir private static Path original;
    private static Path stopped;

    @TempDir private Path dir;
    private final List<String> log = new CopyOnWriteArrayList<>();
    private final AtomicInteger ends = new AtomicInteger();
    private NodeConfiguration member;
    private Path nodeDir;

    @BeforeAll
    static void runANode() throws IOException {
        final NodeConfiguration configuration = new TestCluster(original, 1).configuration(0);
        try (GroupHost node = GroupHost.launch(new PlacementContext(configuration))) {
            TestCluster.await(
                    30,
                    () -> "a sync",
                    () -> {},
                    () ->
                            NodeOperations.readStatus(configuration.aeronDir()).initialised()
                                    && node.context().integrity().syncedPosition() > 0);
        }
        stopped = configuration.nodeDir();
    }

    @BeforeEach
    void configure() throws IOException {
        member = new TestCluster(dir, 3).configuration(0);
        nodeDir = member.nodeDir();
    }

    @Test
    void shouldNotTrustASecondSyncAfterOneHasFailed() throws IOException {
        copyData();
        final LogSync sync = LogSync.open(nodeDir);
        final long before = sync.position();

        try (Closeable ignored = FaultyDisk.failSyncOf(nodeDir.resolve(SEGMENT))) {
            assertHas(
                    assertThrows(SyncFailedException.class, () -> sync.sync(before + 32))
                            .getMessage(),
                    SEGMENT);
        }

        assertThrows(SyncFailedException.class, () -> sync.sync(before + 32));
        assertEquals(before, LogSync.open(nodeDir).position());
    }

    @Test
    void shouldReportTheFailedSyncOfAnyFileAsSuch() throws IOException {
        final Path file = Files.createFile(dir.resolve("list"));
        try (Closeable ignored = FaultyDisk.failSyncOf(file)) {
            assertHas(
                    assertThrows(SyncFailedException.class, () -> DurableFiles.sync(file))
                            .getMessage(),
                    file.toString());
        }
    }

    @Test
    void shouldCoverNewEntriesWhenTheMarkCanBeWrittenAgain() throws IOException {
        copyData();
        Files.delete(nodeDir.resolve(MARK));
        final LogSync sync = LogSync.open(nodeDir);
        Files.createDirectory(nodeDir.resolve(MARK));

        assertHas(assertThrows(IOException.class, () -> sync.sync(64)).getMessage(), MARK);

        assertEquals(0, sync.position());
        assertTrue(sync.hasNewEntries());
        Files.delete(nodeDir.resolve(MARK));
        sync.sync(64);
        assertEquals(64, LogSync.open(nodeDir).position());
    }

    @Test
    void shouldStopWithoutARepairWhenASyncFindsTheDiskFull() throws IOException {
        final GroupContext ctx = context();
        final SyncKeeper keeper = new SyncKeeper(ctx, null, null);

        keeper.onFailure(new SyncFailedException("0-0.rec: No space left on device"));

        assertEquals(1, ends.get());
        assertTrue(log.get(0).matches(".*0-0.rec.*make room.*"), log::toString);
        assertEquals(0, keeper.awaitSynced(64, 0));
    }

    @Test
    void shouldRepairANodeWhoseSyncMeetsAnInputOutputError() throws IOException {
        copyData();
        final GroupContext ctx = context();
        try (Scrubber scrubber = new Scrubber(ctx, new NodeRepair(ctx), () -> true)) {
            scrubber.start(null);

            new SyncKeeper(ctx, null, scrubber)
                    .onFailure(new SyncFailedException("0-0.rec: Input/output error"));

            TestCluster.await(30, log::toString, () -> {}, () -> ends.get() > 0);
        }
        assertEquals("0-0.rec: Input/output error", NodeRepair.reason(nodeDir));
    }

    @Test
    void shouldNotTakeAFullDiskForDamageAndRecoverOnceThereIsRoom() throws IOException {
        try (FaultyDisk disk = new FaultyDisk(nodeDir)) {
            copyData();
            // The disk filled up in the middle of an entry, so the list must be written again.
            Files.write(nodeDir.resolve(TERMS), new byte[40], StandardOpenOption.APPEND);
            Files.setLastModifiedTime(nodeDir.resolve(SEGMENT), FileTime.fromMillis(0));
            final byte[] segment = Files.readAllBytes(nodeDir.resolve(SEGMENT));
            disk.fill();

            new Scrub(nodeDir, () -> {}).run();
            assertHas(refusedStart().getMessage(), TERMS, "make room");

            assertNull(NodeRepair.reason(nodeDir));
            disk.makeRoom();
            assertTrue(NodeRepair.recover(member, log::add));
            assertArrayEquals(segment, Files.readAllBytes(nodeDir.resolve(SEGMENT)));
            // That time tells the node to ask whether the others still have what it lacks.
            assertEquals(0, nodeDir.resolve(SEGMENT).toFile().lastModified());
        }
    }

    @Test
    void shouldFinishAddingChecksumsAfterTheDiskWasFull() throws IOException {
        try (FaultyDisk disk = new FaultyDisk(nodeDir)) {
            copyData();
            final byte[] segment = Files.readAllBytes(nodeDir.resolve(SEGMENT));
            final byte[] older = segment.clone();
            final UnsafeBuffer frames = new UnsafeBuffer(older);
            int at = 0;
            for (; frames.getInt(at) > 0; at += BitUtil.align(frames.getInt(at), 32)) {
                frames.putInt(at + DataHeaderFlyweight.SESSION_ID_FIELD_OFFSET, 7);
            }
            // Blank pages behind the frames would be room that the recovery frees.
            Files.write(nodeDir.resolve(SEGMENT), Arrays.copyOf(older, at));
            Files.delete(nodeDir.resolve(MARK));
            disk.fill();

            assertHas(refusedStart().getMessage(), MARK, "make room");

            disk.makeRoom();
            assertTrue(NodeRepair.recover(member, log::add));
            assertArrayEquals(segment, Files.readAllBytes(nodeDir.resolve(SEGMENT)));
        }
    }

    @Test
    void shouldKeepDamagedDataAndStayOutOfElectionsOnAFullDisk() throws IOException {
        try (FaultyDisk disk = new FaultyDisk(nodeDir)) {
            copyData();
            final byte[] segment = Files.readAllBytes(nodeDir.resolve(SEGMENT));
            disk.fill();

            new NodeRepair(context()).request("its state differs");

            for (int start = 0; start < 2; start++) {
                assertHas(refusedStart().getMessage(), "make room", NodeRepair.SET_ASIDE);
                assertEquals("its data is damaged", NodeRepair.reason(nodeDir));
                assertArrayEquals(
                        segment,
                        Files.readAllBytes(nodeDir.resolve(NodeRepair.SET_ASIDE).resolve(SEGMENT)));
            }
        }
    }

    @Test
    void shouldKeepTheDataInPlaceIfItCannotBeMovedAside() throws IOException {
        copyData();
        new NodeRepair(context()).request("its state differs");
        Files.createFile(nodeDir.resolve(NodeRepair.SET_ASIDE));

        assertHas(refusedStart().getMessage(), NodeRepair.SET_ASIDE, "check the file");

        assertTrue(Membership.hasData(nodeDir));
    }

    @Test
    void shouldEndAFetchWhenTheDiskFillsUp() throws IOException {
        try (FaultyDisk disk = new FaultyDisk(nodeDir)) {
            Files.createFile(nodeDir.resolve(NodeRepair.MARKER));
            final AtomicInteger rounds = new AtomicInteger();
            final long startNs = System.nanoTime();

            final NodeStartException refusal =
                    assertThrows(
                            NodeStartException.class,
                            () ->
                                    NodeRejoin.run(
                                            member,
                                            log::add,
                                            () -> {
                                                if (rounds.incrementAndGet() == 100) {
                                                    assertDoesNotThrow(disk::fill);
                                                }
                                                return System.nanoTime() - startNs
                                                        > TimeUnit.SECONDS.toNanos(30);
                                            }));

            assertHas(refusal.getMessage(), nodeDir.toString(), "make room");
            assertFalse(Membership.hasData(nodeDir));
        }
    }

    @Test
    void shouldKeepAFileThatCannotBeReplacedOnAFullDisk() throws IOException {
        try (FaultyDisk disk = new FaultyDisk(nodeDir)) {
            final Path file = Files.writeString(nodeDir.resolve("keys"), "the only copy");
            // A container gets its settings as a mount of their own, which is written in place.
            final Path mounted = Files.createFile(dir.resolve("mounted"));
            Program.of("mount --bind", file, mounted).ok();
            try {
                disk.fill();
                for (final Path name : List.of(file, mounted)) {
                    final IOException failure =
                            assertThrows(
                                    IOException.class,
                                    () -> DurableFiles.write(name, new byte[100_000]));

                    assertTrue(DiskFaults.isFull(failure), failure::toString);
                    assertHas(failure.getMessage(), name.toString());
                    assertEquals("the only copy", Files.readString(file));
                }
                for (final String text : List.of("a longer text than before", "short")) {
                    DurableFiles.write(mounted, List.of(text));
                    assertEquals(List.of(text), Files.readAllLines(file));
                }
            } finally {
                Program.of("umount", mounted).run();
            }
        }
    }

    private GroupContext context() {
        return new PlacementContext(member)
                .log(log::add)
                .terminationHook(ends::incrementAndGet)
                .restartHook(ends::incrementAndGet);
    }

    private NodeStartException refusedStart() {
        final NodeStartException refusal =
                assertThrows(
                        NodeStartException.class,
                        () -> NodeRejoin.run(member, log::add, () -> true));
        assertEquals(NodeStartException.EXIT_ENVIRONMENT, refusal.exitCode());
        return refusal;
    }

    private void copyData() throws IOException {
        for (final String part : List.of("cluster", "archive")) {
            Files.createDirectories(nodeDir.resolve(part));
            for (final Path file : FileTrees.list(stopped.resolve(part))) {
                if (!file.toString().endsWith(".lnk")) {
                    Files.copy(file, nodeDir.resolve(part).resolve(file.getFileName()));
                }
            }
        }
        Recovery.run(nodeDir, false, log::add);
    }
}
