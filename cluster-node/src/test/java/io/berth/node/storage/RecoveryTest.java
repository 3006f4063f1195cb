package io.berth.node.storage;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.archive.codecs.CatalogHeaderEncoder;
import io.aeron.archive.codecs.RecordingDescriptorEncoder;
import io.aeron.cluster.RecordingLog;
import io.aeron.protocol.DataHeaderFlyweight;
import io.berth.code.FileTrees;
import io.berth.node.PlacementContext;
import io.berth.node.TestClient;
import io.berth.node.TestCluster;
import io.berth.node.disk.DamageException;
import io.berth.node.disk.LogSync;
import io.berth.node.disk.Recovery;
import io.berth.node.disk.Scrub;
import io.berth.node.group.GroupHost;
import io.berth.node.member.NodeConfiguration;
import io.berth.node.member.NodeOperations;
import io.berth.node.member.NodeStartException;
import io.berth.node.member.NodeStatus;
import io.berth.placement.state.FeatureLevel;
import io.berth.schemas.snapshot.MessageHeaderDecoder;
import io.berth.schemas.snapshot.SnapshotEndDecoder;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import org.agrona.BitUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Faults in the files that a real node had at the moment of a crash. */
@Timeout(120)
class RecoveryTest {
    private static final int SEGMENT = 1 << 20;
    private static final int PAGE = 4096;
    private static final int HEADER = DataHeaderFlyweight.HEADER_LENGTH;
    private static final String LAST_SEGMENT = "archive/0-" + SEGMENT + ".rec";

    @TempDir private static Path original;
    private static Path crashed;
    private static List<Long> snapshots;
    private static Map<String, Long> digests;
    private static long synced;
    private static long end;

    @TempDir private Path dir;
    private final List<String> notes = new CopyOnWriteArrayList<>();
    private TestCluster cell;
    private Path nodeDir;

    /** The log has two segments and two snapshots, and its last 30 kB are not synced. */
    @BeforeAll
    static void runAndCopy() throws IOException {
        final TestCluster cell = new TestCluster(original, 1);
        final NodeConfiguration configuration = cell.configuration(0);
        final Path aeronDir = configuration.aeronDir();
        final Path clusterDir = configuration.nodeDir().resolve("cluster");
        try (GroupHost node = GroupHost.launch(new PlacementContext(configuration));
                TestClient client =
                        new TestClient(
                                cell, aeronDir.resolveSibling("recovery-" + original.hashCode()))) {
            TestCluster.await(
                    30,
                    () -> "settings",
                    client::poll,
                    () -> NodeOperations.readStatus(aeronDir).initialised());
            for (int count = 1; count <= 2; count++) {
                final int wanted = count;
                fill(client, aeronDir, count == 1 ? SEGMENT : 30_000);
                assertTrue(NodeOperations.requestSnapshot(aeronDir));
                TestCluster.await(
                        30,
                        () -> "a snapshot",
                        client::poll,
                        () -> NodeLog.snapshots(clusterDir).size() == wanted);
            }
            digests = node.context().window().digests();
            final long beforeChange = fill(client, aeronDir, 30_000);
            client.sendSetFeatureLevel(FeatureLevel.NEWEST);
            TestCluster.await(
                    30,
                    () -> "a sync",
                    client::poll,
                    () -> node.context().integrity().syncedPosition() > beforeChange);
            // Nothing is synced from here on, however slow the machine is.
            node.context().integrity().close();
            fill(client, aeronDir, 30_000);
            client.queryStatusUntilAnswered();
            crashed = copy(configuration.nodeDir(), original.resolve("crashed"));
        }
        snapshots = NodeLog.snapshots(crashed.resolve("cluster"));
        synced = LogSync.open(crashed).position();
        final List<Integer> frames = frames(Files.readAllBytes(crashed.resolve(LAST_SEGMENT)));
        end = SEGMENT + frames.get(frames.size() - 1);
    }

    private static long fill(final TestClient client, final Path aeronDir, final int bytes) {
        final long from = NodeOperations.readStatus(aeronDir).commitPosition();
        final UnsafeBuffer message = new UnsafeBuffer(new byte[1_000]);
        message.setMemory(0, message.capacity(), (byte) 0x55);
        for (int sent = 0; sent < bytes; sent += message.capacity()) {
            client.send(message, message.capacity());
        }
        client.queryStatusUntilAnswered();
        TestCluster.await(
                30,
                () -> "the log to grow",
                client::poll,
                () -> NodeOperations.readStatus(aeronDir).commitPosition() > from + bytes);
        return NodeOperations.readStatus(aeronDir).commitPosition();
    }

    private static Path copy(final Path from, final Path to) throws IOException {
        for (final String part : List.of("cluster", "archive")) {
            Files.createDirectories(to.resolve(part));
            for (final Path file : FileTrees.list(from.resolve(part))) {
                if (!file.toString().endsWith(".lnk")) {
                    Files.copy(file, to.resolve(part).resolve(file.getFileName()));
                }
            }
        }
        return to;
    }

    /** Returns the offset of each frame, and that of the end. */
    private static List<Integer> frames(final byte[] segment) {
        final UnsafeBuffer buffer = new UnsafeBuffer(segment);
        final List<Integer> offsets = new ArrayList<>(List.of(0));
        for (int at = 0; at < segment.length && buffer.getInt(at) > 0; offsets.add(at)) {
            at += BitUtil.align(buffer.getInt(at), HEADER);
        }
        return offsets;
    }

    @BeforeEach
    void copyCrashedNode() throws IOException {
        cell = new TestCluster(dir, 1);
        nodeDir = copy(crashed, cell.configuration(0).nodeDir());
    }

    @Test
    void shouldOfferTheStructuralDigestOfTheNewestSnapshotForComparison() throws IOException {
        final byte[] snapshot = Files.readAllBytes(nodeDir.resolve("archive/3-0.rec"));
        final List<Integer> frames = frames(snapshot);
        final SnapshotEndDecoder last =
                new SnapshotEndDecoder()
                        .wrapAndApplyHeader(
                                new UnsafeBuffer(snapshot),
                                frames.get(frames.size() - 2) + HEADER,
                                new MessageHeaderDecoder());

        assertEquals(last.structuralDigest(), digests.get("snapshot-" + snapshots.get(0)));
    }

    @Test
    void shouldKeepAnUnsyncedTailThatIsWhole() throws IOException {
        recover();
        recover();

        assertEquals(List.of(), notes);
        assertTrue(synced < end - 20_000);
        assertEquals(end, logEnd());
        new Scrub(nodeDir, () -> {}).run();
    }

    @ParameterizedTest
    @ValueSource(ints = {PAGE, SEGMENT})
    void shouldCutTheLogAtThePageThatWasLostAndStart(final int lostBytes) throws IOException {
        final int page = BitUtil.align((int) synced - SEGMENT, PAGE) + PAGE;
        overwrite(LAST_SEGMENT, page, new byte[Math.min(lostBytes, SEGMENT - page)]);

        recover();

        assertTrue(logEnd() > synced && logEnd() <= SEGMENT + page, "cut at " + logEnd());
        assertStarts();
    }

    @Test
    void shouldFindEachFlippedBitOfASyncedFrameAndChangeNothing() throws IOException {
        final byte[] segment = Files.readAllBytes(nodeDir.resolve(LAST_SEGMENT));
        final int frame =
                frames(segment).stream()
                        .filter(at -> SEGMENT + at > snapshots.get(0) + PAGE)
                        .findFirst()
                        .orElseThrow();
        for (int at = frame; at < frame + 2 * HEADER; at++) {
            final boolean isOverwrittenByReplay =
                    (at - frame) / Integer.BYTES
                            == DataHeaderFlyweight.STREAM_ID_FIELD_OFFSET / Integer.BYTES;
            for (int bit = 0; bit < Byte.SIZE && !isOverwrittenByReplay; bit++) {
                overwrite(LAST_SEGMENT, at, new byte[] {(byte) (segment[at] ^ 1 << bit)});
                assertThrows(
                        DamageException.class,
                        this::recover,
                        "byte " + (at - frame) + ", bit " + bit);
            }
            overwrite(LAST_SEGMENT, at, new byte[] {segment[at]});
        }

        assertArrayEquals(segment, Files.readAllBytes(nodeDir.resolve(LAST_SEGMENT)));
    }

    @ParameterizedTest
    @CsvSource({
        "archive/archive.catalog, 0", "archive/archive.catalog, 200", "archive/synced, 0",
                "cluster/recording.log, 0",
        "cluster/recording.log, 128", "archive/3-0.rec, 100", "archive/4-0.rec, 0",
                "archive/0-1048576.rec, 100000"
    })
    void shouldNameATruncatedFile(final String name, final int length) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(nodeDir.resolve(name).toFile(), "rw")) {
            file.setLength(length);
        }

        assertTrue(assertThrows(DamageException.class, this::recover).getMessage().contains(name));
    }

    @Test
    void shouldFindOrRepairEachFlippedBitInTheListOfTerms() throws IOException {
        final String name = "cluster/recording.log";
        final byte[] list = Files.readAllBytes(nodeDir.resolve(name));
        final Random random = new Random(1);
        for (int at = 0; at < list.length; at++) {
            if (at % 64 < RecordingLog.ENDPOINT_OFFSET) {
                overwrite(
                        name, at, new byte[] {(byte) (list[at] ^ 1 << random.nextInt(Byte.SIZE))});
                try {
                    recover();
                } catch (final DamageException found) {
                    overwrite(name, at, new byte[] {list[at]});
                }
                assertArrayEquals(list, Files.readAllBytes(nodeDir.resolve(name)), "byte " + at);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"0-0.rec", "1-0.rec"})
    void shouldLeaveDamageBeforeTheNewestSnapshotToTheScrub(final String name) throws IOException {
        overwrite("archive/" + name, 0, new byte[PAGE]);

        recover();

        assertTrue(
                assertThrows(DamageException.class, () -> new Scrub(nodeDir, () -> {}).run())
                        .getMessage()
                        .contains(name));
    }

    @Test
    void shouldFallBackToTheOlderSnapshotWhenTheNewerWasNotSynced() throws IOException {
        Files.delete(nodeDir.resolve("archive/synced"));
        Files.write(nodeDir.resolve("archive/3-0.rec"), new byte[0]);
        final int lostFrom = (int) (snapshots.get(0) - SEGMENT - 2 * PAGE);
        overwrite(LAST_SEGMENT, lostFrom, new byte[SEGMENT - lostFrom]);

        recover();

        assertEquals(snapshots.subList(1, 2), NodeLog.snapshots(nodeDir.resolve("cluster")));
        assertStarts();
    }

    @Test
    void shouldHaveTheOnlyNodeUseItsOlderSnapshotOrNameTheRemedy() throws IOException {
        overwrite("archive/3-0.rec", 2 * HEADER, new byte[] {0x77});
        assertStarts();
        assertTrue(
                notes.stream().anyMatch(line -> line.contains("3-0.rec is damaged")),
                notes::toString);

        Files.write(nodeDir.resolve("archive/archive.catalog"), new byte[0]);

        final String refusal =
                assertThrows(NodeStartException.class, this::assertStarts).getMessage();
        assertTrue(
                refusal.contains("archive.catalog") && refusal.contains("berth cluster restore"),
                refusal);
    }

    /** After a rollback, release 0.2 appends frames that hold their session id instead. */
    @Test
    void shouldAddChecksumsToWhatAnOlderReleaseHasAppended() throws IOException {
        final byte[] segment = Files.readAllBytes(nodeDir.resolve(LAST_SEGMENT));
        for (final int at : frames(segment)) {
            if (SEGMENT + at >= synced && SEGMENT + at < end) {
                overwrite(
                        LAST_SEGMENT,
                        at + DataHeaderFlyweight.SESSION_ID_FIELD_OFFSET,
                        new byte[] {1, 2, 3, 4});
            }
        }

        recover();

        assertEquals(List.of(), notes);
        assertArrayEquals(segment, Files.readAllBytes(nodeDir.resolve(LAST_SEGMENT)));
    }

    @Test
    void shouldAcceptACatalogInWhichAnOlderReleaseOrAPowerLossLeftItsTraces() throws IOException {
        final String name = "archive/archive.catalog";
        final UnsafeBuffer catalog = new UnsafeBuffer(Files.readAllBytes(nodeDir.resolve(name)));
        new CatalogHeaderEncoder().wrap(catalog, 0).nextRecordingId(4);
        new RecordingDescriptorEncoder()
                .wrap(catalog, 2 * HEADER)
                .stopPosition(end)
                .stopTimestamp(1);
        overwrite(name, 0, catalog.byteArray());

        recover();

        assertStarts();
    }

    @Test
    void shouldRefuseToBackUpDamageAndFindItInABackup() throws IOException {
        recover();
        final Path backup = dir.resolve("backup");
        try (BackupDirectory target = new BackupDirectory(backup)) {
            new SnapshotBackup(nodeDir).writeTo(target, "cluster", 0);
            target.complete();
        }
        assertTrue(BackupChecksums.verifyState(backup));
        for (final String name :
                List.of("cluster/recording.log", "archive/archive.catalog", "archive/4-0.rec")) {
            final byte[] content = Files.readAllBytes(backup.resolve(name));
            Files.write(backup.resolve(name), Arrays.copyOf(content, content.length + 1));
            assertTrue(
                    assertThrows(DamageException.class, () -> BackupChecksums.verifyState(backup))
                            .getMessage()
                            .contains(name));
            Files.write(backup.resolve(name), content);
        }

        overwrite("archive/3-0.rec", 2 * HEADER, new byte[] {0x77});

        try (BackupDirectory target = new BackupDirectory(dir.resolve("second"))) {
            new SnapshotBackup(nodeDir).writeTo(target, "cluster", 0);
            assertThrows(DamageException.class, target::complete);
        }
    }

    @Test
    void shouldNoteInABackupThatTheNodeLackedCode() throws IOException {
        recover();
        for (final int missing : new int[] {2, 0}) {
            MissingCode.record(nodeDir, missing);
            final Path backup = dir.resolve("backup-" + missing);
            try (BackupDirectory target = new BackupDirectory(backup)) {
                new SnapshotBackup(nodeDir).writeTo(target, "cluster", 0);
                target.complete();
            }

            assertEquals(missing, BackupManifest.read(backup).missingCode());
        }
    }

    private void recover() throws IOException {
        Recovery.run(nodeDir, false, notes::add);
    }

    private long logEnd() throws IOException {
        final List<Integer> frames = frames(Files.readAllBytes(nodeDir.resolve(LAST_SEGMENT)));
        return SEGMENT + frames.get(frames.size() - 1);
    }

    private void overwrite(final String name, final long at, final byte[] bytes)
            throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(nodeDir.resolve(name).toFile(), "rw")) {
            file.seek(at);
            file.write(bytes);
        }
    }

    private void assertStarts() {
        final NodeConfiguration configuration = cell.configuration(0);
        try (GroupHost ignored =
                GroupHost.launch(new PlacementContext(configuration).log(notes::add))) {
            TestCluster.await(
                    30,
                    () -> "a leader with the old state: " + notes,
                    () -> {},
                    () -> {
                        final NodeStatus status =
                                NodeOperations.readStatus(configuration.aeronDir());
                        return status.isLeader() && status.entries() > 1_000;
                    });
        }
    }
}
