package io.berth.ops.cluster;

import static io.berth.testing.Texts.assertHas;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.control.EventStoreAddress;
import io.berth.errors.Failure;
import io.berth.errors.UserError;
import io.berth.node.member.NodeConfiguration;
import io.berth.node.member.NodeLocks;
import io.berth.node.member.SkipProperty;
import io.berth.node.storage.EpochFiles;
import io.berth.ops.cluster.EventRestore.Choice;
import io.berth.ops.install.MemberSettings;
import io.berth.ops.local.NodeFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeHostTest {
    private static final String ENTRY = "4096:00000000000000ab";

    @TempDir private Path dir;
    private final List<String> said = new ArrayList<>();

    @BeforeEach
    void layOut() throws IOException {
        Files.createFile(dir.resolve("keys"));
        for (int node = 0; node < 3; node++) {
            EmptyArchive.createIn(data(node));
            Files.writeString(
                    Files.createDirectory(data(node).resolve("cluster")).resolve("recording.log"),
                    "log " + node);
            Files.writeString(
                    settings(node),
                    String.join(
                            "\r\n",
                            "\uFEFFberth.skip.entry = 32 # an earlier one",
                            "berth.node.id=" + node,
                            "berth.node.dir=" + data(node),
                            "berth.keys.file=" + dir.resolve("keys"),
                            "berth.cluster.members=0,a:1,a:2,a:3,a:4,a:5|1,b:1,b:2,b:3,b:4,b:5|2,c:1,c:2,c:3,c:4,c:5"));
        }
    }

    private Path data(final int node) {
        return dir.resolve("data-" + node);
    }

    private Path settings(final int node) {
        return dir.resolve("node " + node);
    }

    private NodeHost host(final int node) {
        return new NodeHost(settings(node), said::add, NodeConfiguration::load);
    }

    private Map<String, Object> restore(final int node, final Path from, final Choice events) {
        return host(node).restore(from, events, List.of());
    }

    private String skips(final int node) {
        return SkipProperty.format(NodeConfiguration.load(settings(node)).skips());
    }

    private void stopAt(final int node, final String digest) throws IOException {
        Files.writeString(
                data(node).resolve("failed-entry"), "position=4096\ndigest.before=" + digest);
    }

    private static void assertRefused(final String words, final Runnable step) {
        assertHas(assertThrows(UserError.class, step::run).getMessage(), words);
    }

    @Test
    void shouldLeaveAnEntryOutOnceAMajorityHasStoppedAtIt() throws IOException {
        stopAt(0, "ab");
        stopAt(1, "ab");

        host(0).skip(4096, null);
        assertEquals(
                "next, on the host of another node (1,2): berth cluster skip-entry --position 4096 --seen 0@"
                        + ENTRY
                        + " --config '"
                        + settings(0)
                        + "'",
                said.get(said.size() - 1));
        host(0).skip(4096, "0@" + ENTRY);
        host(2).skip(4096, "0@" + ENTRY);
        assertEquals(List.of("32", "32"), List.of(skips(0), skips(2)));

        host(1).skip(4096, "0@" + ENTRY);
        assertTrue(said.toString().contains("--seen 0,1@" + ENTRY), said::toString);
        for (int node = 0; node < 3; node++) {
            host(node).skip(4096, "0,1@" + ENTRY);
            assertEquals("32," + ENTRY, skips(node));
        }
    }

    @Test
    void shouldLeaveNothingOutWhereTheNodesDoNotAgree() throws IOException {
        stopAt(1, "cd");

        assertThrows(Failure.class, () -> host(1).skip(4096, "0@" + ENTRY));
        assertRefused("stopped at position 4096, not at 64", () -> host(1).skip(64, null));
        assertRefused("has not stopped at a log entry", () -> host(0).skip(4096, null));
        assertRefused("--seen", () -> host(1).skip(64, "0,2@" + ENTRY));
        assertRefused("--seen", () -> host(1).skip(4096, "7,8@" + ENTRY));
        assertRefused("--seen", () -> host(1).skip(4096, "0,2"));
        assertEquals("32", skips(1));
    }

    @Test
    void shouldRestoreAboveEveryEpochThatItKnowsAndKeepWhatWasThere() throws IOException {
        final Path backup = dir.resolve("backup");
        Files.writeString(data(0).resolve("cell-epoch"), "3");
        Files.writeString(data(1).resolve("cell-epoch"), "5");
        host(0).backup(backup);

        assertEquals(4, restore(2, backup, Choice.NONE).get("heldFor"));
        restore(1, backup, Choice.NONE);

        assertEquals(6, EpochFiles.restored(data(1)));
        assertEquals("log 0", Files.readString(data(1).resolve("cluster/recording.log")));
        assertEquals("log 1", Files.readString(data(1).resolve("replaced/cluster/recording.log")));
        assertTrue(
                said.get(said.size() - 1)
                        .endsWith(
                                "berth cluster raise-epoch --epoch 6 --ingress 0=a:1,1=b:1,2=c:1"));
    }

    @Test
    void shouldLetOnlyItsOwnerReadABackup() throws IOException {
        host(0).backup(dir.resolve("backup"));

        for (final String part : List.of("backup/cluster", "backup/archive")) {
            assertEquals(
                    PosixFilePermissions.fromString("rwx------"),
                    Files.getPosixFilePermissions(dir.resolve(part)));
        }
    }

    @Test
    void shouldKeepWhatTheNodeRanOnLastThroughFurtherRestores() throws IOException {
        final Path kept = data(1).resolve("replaced/cluster/recording.log");
        host(0).backup(dir.resolve("wrong"));
        host(2).backup(dir.resolve("right"));

        NodeFiles.putAside(data(1)); // and the copy failed
        restore(1, dir.resolve("wrong"), Choice.NONE);
        restore(1, dir.resolve("right"), Choice.NONE);
        assertEquals("log 1", Files.readString(kept));

        Files.createFile(data(1).resolve("cluster/cluster-mark.lnk"));
        restore(1, dir.resolve("wrong"), Choice.NONE);
        assertEquals("log 2", Files.readString(kept));
    }

    @Test
    void shouldTouchNothingForARestoreThatCannotWork() throws IOException {
        final Path backup = data(2).resolve("replaced/backup");
        host(0).backup(backup);

        try (NodeLocks running = NodeLocks.ofData(data(1))) {
            assertRefused("stop the node first", () -> restore(1, backup, Choice.NONE));
        }
        assertRefused("such as " + backup, () -> restore(1, backup.getParent(), Choice.NONE));
        assertRefused("move it first", () -> restore(2, backup, Choice.NONE));
        Files.writeString(backup.resolve("cluster/recording.log"), "lo");
        assertRefused("34 of 37 bytes", () -> restore(1, backup, Choice.NONE));
        Files.writeString(backup.resolve("cluster/recording.log"), "log 8");
        assertTrue(
                assertThrows(Failure.class, () -> restore(1, backup, Choice.NONE))
                        .getMessage()
                        .contains("recording.log is damaged"));
        assertThrows(Failure.class, () -> ClusterBackup.verify(backup, line -> {}));

        assertEquals(0, EpochFiles.restored(data(1)));
        assertEquals("log 1", Files.readString(data(1).resolve("cluster/recording.log")));
    }

    @Test
    void shouldKeepTheStoreUnlessAnIntactBackupIsToReplaceIt() throws IOException {
        final Path source = addMember(0);
        EmptyArchive.createIn(source);
        Files.writeString(
                Files.createDirectory(source.resolve("cluster")).resolve("recording.log"),
                "events");
        final Path backup = dir.resolve("backup");
        host(0).backup(backup);

        assertRefused("or give --without-events", () -> restore(1, backup, Choice.NONE));
        final Path member = addMember(1);
        Files.writeString(
                Files.createDirectories(member.resolve("cluster")).resolve("recording.log"),
                "later");
        assertRefused(
                "add --replace-events to lose those, or --without-events",
                () -> restore(1, backup, Choice.NONE));
        assertRefused("--replace-events", () -> restore(1, backup.resolve("events"), Choice.NONE));
        assertRefused("is damaged", () -> restore(1, backup.resolve("events"), Choice.REPLACE));
        assertEquals(List.of("log 1", "later"), List.of(logIn(data(1)), logIn(member)));

        restore(1, backup, Choice.KEEP);
        assertEquals(List.of("log 0", "later"), List.of(logIn(data(1)), logIn(member)));
        assertTrue(said.toString().contains("the event store is not restored"), said::toString);
    }

    @Test
    void shouldSayThatABackupLacksTheEventsOfAStoreInUse() throws IOException {
        addMember(0);
        host(0).backup(dir.resolve("unused"));
        Files.createFile(data(0).resolve(EventStoreAddress.FILE));

        final Failure failure =
                assertThrows(Failure.class, () -> host(0).backup(dir.resolve("used")));

        assertTrue(failure.getMessage().contains("NO events"), failure::getMessage);
        assertEquals("log 0", logIn(dir.resolve("used")));
    }

    @Test
    void shouldFailABackupOnAHostThatLacksItsMember() throws IOException {
        Files.createFile(data(0).resolve(EventStoreAddress.FILE));

        assertHas(
                assertThrows(Failure.class, () -> host(0).backup(dir.resolve("backup")))
                        .getMessage(),
                "NO events",
                "back up a host that has an event store member");
    }

    @Test
    void shouldNotLeaveOutAMemberThatOnlyThePlatformCanRead() throws IOException {
        addMember(0);

        assertRefused(
                "install the package 'berth'",
                () -> new NodeHost(settings(0), said::add).backup(dir.resolve("backup")));

        assertFalse(Files.exists(dir.resolve("backup")));
    }

    /** A member's settings have the form of a node's. */
    private Path addMember(final int node) throws IOException {
        final Path member = data(node).resolve("events");
        Files.writeString(
                MemberSettings.fileFor(settings(node)),
                Files.readString(settings(node)).replace(data(node).toString(), member.toString()));
        return Files.createDirectory(member);
    }

    private static String logIn(final Path data) throws IOException {
        return Files.readString(data.resolve("cluster/recording.log"));
    }
}
