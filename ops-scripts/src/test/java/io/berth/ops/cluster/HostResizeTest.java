package io.berth.ops.cluster;

import static io.berth.testing.Texts.assertHas;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.archive.ArchiveMarkFile;
import io.aeron.archive.codecs.CatalogHeaderEncoder;
import io.aeron.archive.codecs.RecordingDescriptorEncoder;
import io.aeron.archive.codecs.RecordingDescriptorHeaderEncoder;
import io.aeron.archive.codecs.RecordingState;
import io.aeron.cluster.RecordingLog;
import io.aeron.protocol.DataHeaderFlyweight;
import io.berth.code.CodeKey;
import io.berth.code.CodeStore;
import io.berth.errors.UserError;
import io.berth.node.member.Membership;
import io.berth.node.member.NodeConfiguration;
import io.berth.node.repair.LogEnd;
import io.berth.node.repair.NodeRepair;
import io.berth.ops.install.MemberSettings;
import io.berth.ops.local.NodeFiles;
import io.berth.storage.Sha256;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

class HostResizeTest {
    private static final int TERM_LENGTH = 64 << 10;
    private static final String SEGMENT = "archive/0-0.rec";
    private static final LogEnd GREATEST = new LogEnd(4, 640);

    /** Added to a node's ID, it selects the directory of the node's event store member. */
    private static final int MEMBER = 10;

    @TempDir private Path dir;

    @BeforeEach
    void layOutThreeNodes() throws IOException {
        giveLog(0, new LogEnd(4, 320));
        giveLog(1, GREATEST);
        // A deposed leader has the longest log, but its last entries were never committed.
        giveLog(2, new LogEnd(3, 960));
    }

    @Test
    void shouldGiveEveryNewMemberTheGreatestLogOnlyOnceAllFormerOnesAreLocked() throws IOException {
        assertFalse(step(0, 5, 5));
        assertFalse(step(2, 3, 5));
        assertFalse(step(0, 5, 5), "a step can be repeated");
        assertRefused("hosts of nodes 1", () -> step(3, 5, 5));
        assertEquals(List.of(0, 2), locked());

        assertFalse(step(1, 3, 5), "its settings still list three nodes");
        assertEquals(List.of(0, 1, 2), locked());
        for (int node = 0; node < 5; node++) {
            assertTrue(step(node, 5, 5));
            assertEquals(GREATEST, LogEnd.of(data(node)));
            assertEquals(Optional.of(List.of(0, 1, 2, 3, 4)), Membership.recorded(data(node)));
        }
        assertEquals(List.of(), locked());
    }

    @Test
    void shouldResizeTheEventStoreWithTheNodes() throws IOException {
        final LogEnd longest = new LogEnd(2, 960);
        final String table = "checkpoints/64/000001.sst";
        for (int node = 0; node < 3; node++) {
            giveLog(MEMBER + node, node == 2 ? longest : new LogEnd(2, 320));
            Files.createDirectories(data(MEMBER + node).resolve(table).getParent());
            Files.writeString(data(MEMBER + node).resolve(table), "of " + node);
            setUpMember(node, 3);
            assertFalse(step(node, 3, 1));
        }
        assertRefused("berth events init --update", () -> step(0, 1, 1));

        setUpMember(0, 1);

        assertTrue(step(0, 1, 1));
        assertEquals(
                List.of(GREATEST, longest), List.of(LogEnd.of(data(0)), LogEnd.of(data(MEMBER))));
        assertEquals("of 2", Files.readString(data(MEMBER).resolve(table)));
        assertTrue(Files.exists(data(MEMBER + 2).resolve(Membership.RESIZE_LOCK)));
    }

    /** A member's settings have the form of a node's. */
    private void setUpMember(final int node, final int listed) throws IOException {
        host(node, listed);
        final Path ofNode = dir.resolve("settings-" + node);
        Files.writeString(
                MemberSettings.fileFor(ofNode),
                Files.readString(ofNode)
                        .replace(data(node).toString(), data(MEMBER + node).toString()));
    }

    @Test
    void shouldKeepTheLogAndTheCodeOfRemovedNodesAndLeaveThemLocked() throws IOException {
        final Path code =
                Path.of(
                        CodeStore.DIRECTORY,
                        new CodeKey("shop", Sha256.of("code".getBytes(UTF_8))).fileName());
        Files.createDirectory(data(1).resolve(CodeStore.DIRECTORY));
        Files.writeString(data(1).resolve(code), "damaged");
        Files.createDirectory(data(2).resolve(CodeStore.DIRECTORY));
        Files.writeString(data(2).resolve(code), "code");

        collectAll(1);
        assertTrue(step(0, 1, 1));

        assertEquals(GREATEST, LogEnd.of(data(0)));
        assertEquals("code", Files.readString(data(0).resolve(code)));
        assertEquals(List.of(1, 2), locked());
    }

    @Test
    void shouldNeverReplaceALogThatHasGrownSinceTheResize() throws IOException {
        collectAll(1);
        step(0, 1, 1);
        final LogEnd later = new LogEnd(5, 1_280);
        writeLog(0, later);

        assertTrue(step(0, 1, 1));
        assertEquals(later, LogEnd.of(data(0)));

        host(0, 3).resize(3, dir.resolve("second"));
        assertRefused("does not match the data of node 0", () -> step(0, 1, 1));
        assertEquals(later, LogEnd.of(data(0)));
    }

    @Test
    void shouldNotCopyADamagedLog() throws IOException {
        writeLog(1, new LogEnd(4, 1_280));
        writeLog(2, GREATEST);
        Files.write(data(1).resolve(SEGMENT), new byte[TERM_LENGTH]);

        collectAll(5);
        assertTrue(step(1, 5, 5));
        assertEquals(GREATEST, LogEnd.of(data(1)));
    }

    @Test
    void shouldRefuseUnlessAMajorityHasASoundLog() throws IOException {
        Files.write(data(1).resolve(SEGMENT), new byte[TERM_LENGTH]);
        Files.writeString(data(2).resolve(NodeRepair.MARKER), "its state differs");

        collectAll(1);
        assertRefused("only 1 of 3", () -> step(0, 1, 1));
    }

    @Test
    void shouldRefuseASecondResizeToAnotherSize() throws IOException {
        step(0, 3, 5);
        assertRefused("resize from 3 to 5", () -> step(1, 3, 1));
        assertRefused("locked for a resize to 5", () -> host(0, 3).resize(1, dir.resolve("other")));
        assertEquals(List.of(0), locked());
    }

    @Test
    void shouldNotLockANodeWhoseLogHasNoKnownEnd() throws IOException {
        writeLog(1, new LogEnd(4, -1));
        assertRefused("not shut down cleanly", () -> step(1, 3, 1));
        assertEquals(List.of(), locked());
    }

    @Test
    void shouldRefuseADamagedTransferAndContinueAfterAnInterruptedCopy() throws IOException {
        collectAll(1);
        final Path catalog = dir.resolve("transfer/member-1/archive/archive.catalog");
        final byte[] whole = Files.readAllBytes(catalog);
        Files.write(catalog, new byte[whole.length]);
        assertRefused("incomplete or damaged", () -> step(0, 1, 1));
        assertEquals(new LogEnd(4, 320), LogEnd.of(data(0)));

        Files.write(catalog, whole);
        NodeFiles.putAside(data(0));
        assertTrue(step(0, 1, 1));
        assertEquals(GREATEST, LogEnd.of(data(0)));
    }

    private void collectAll(final int nodes) throws IOException {
        for (int node = 0; node < 3; node++) {
            assertFalse(step(node, 3, nodes));
        }
    }

    /** Runs the command on a host whose settings list so many nodes. */
    private boolean step(final int node, final int listed, final int nodes) throws IOException {
        return (boolean) host(node, listed).resize(nodes, dir.resolve("transfer")).get("finished");
    }

    private NodeHost host(final int node, final int listed) throws IOException {
        final String members =
                IntStream.range(0, listed)
                        .mapToObj(id -> "#,h#:1,h#:2,h#:3,h#:4,h#:5".replace("#", "" + id))
                        .collect(Collectors.joining("|"));
        final Path settings =
                Files.write(
                        dir.resolve("settings-" + node),
                        List.of(
                                "berth.node.id=" + node,
                                "berth.node.dir=" + data(node),
                                "berth.cluster.members=" + members),
                        UTF_8);
        return new NodeHost(settings, line -> {}, NodeConfiguration::load);
    }

    private List<Integer> locked() {
        return IntStream.range(0, 5)
                .filter(node -> Files.exists(data(node).resolve(Membership.RESIZE_LOCK)))
                .boxed()
                .toList();
    }

    private void giveLog(final int node, final LogEnd end) throws IOException {
        Files.createDirectories(data(node).resolve("archive"));
        Membership.record(data(node), List.of(0, 1, 2));
        writeLog(node, end);
    }

    private void writeLog(final int node, final LogEnd end) throws IOException {
        final Path cluster = data(node).resolve("cluster");
        Files.deleteIfExists(cluster.resolve(RecordingLog.RECORDING_LOG_FILE_NAME));
        try (RecordingLog log = new RecordingLog(cluster.toFile(), true)) {
            log.appendTerm(0, end.term(), 0, 0);
        }
        final UnsafeBuffer catalog = new UnsafeBuffer(new byte[1_024]);
        final int header = CatalogHeaderEncoder.BLOCK_LENGTH;
        new CatalogHeaderEncoder()
                .wrap(catalog, 0)
                .version(ArchiveMarkFile.SEMANTIC_VERSION)
                .length(header)
                .alignment(64);
        new RecordingDescriptorHeaderEncoder()
                .wrap(catalog, header)
                .length(224)
                .state(RecordingState.VALID);
        new RecordingDescriptorEncoder()
                .wrap(catalog, header + RecordingDescriptorHeaderEncoder.BLOCK_LENGTH)
                .recordingId(0)
                .termBufferLength(TERM_LENGTH)
                .segmentFileLength(TERM_LENGTH)
                .sessionId(7)
                .stopPosition(end.position());
        Files.write(data(node).resolve("archive/archive.catalog"), catalog.byteArray());
        final byte[] segment = new byte[TERM_LENGTH];
        final DataHeaderFlyweight frame = new DataHeaderFlyweight(new UnsafeBuffer(segment));
        frame.sessionId(7)
                .version(DataHeaderFlyweight.CURRENT_VERSION)
                .flags(DataHeaderFlyweight.BEGIN_AND_END_FLAGS)
                .headerType(DataHeaderFlyweight.HDR_TYPE_DATA)
                .frameLength((int) Math.max(0, end.position()));
        Files.write(data(node).resolve(SEGMENT), segment);
    }

    private Path data(final int node) {
        return dir.resolve("data-" + node);
    }

    private static void assertRefused(final String words, final Executable step) {
        assertHas(assertThrows(UserError.class, step).getMessage(), words);
    }
}
