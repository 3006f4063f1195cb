package io.berth.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.node.group.GroupHost;
import io.berth.node.member.NodeOperations;
import io.berth.placement.state.FeatureLevel;
import io.berth.schemas.protocol.AdminResultDecoder;
import io.berth.schemas.protocol.ClientWelcomeDecoder;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

/** Starts a real node: only Aeron says what it thinks of the versions in a log and a snapshot. */
@Timeout(120)
@Tag("long")
@Tag("concurrent")
class ReleasedNodeDataTest {
    private final List<String> log = new CopyOnWriteArrayList<>();

    @ParameterizedTest(name = "{0}")
    @CsvFileSource(resources = "/releases.csv")
    void shouldOpenTheStoredCellAtAServedLevelAndRaiseTheLevelWithEachNewTerm(
            final String release,
            final String commit,
            final int releasedLevel,
            @TempDir final Path dir)
            throws IOException {
        final TestCluster cell = new TestCluster(dir, 1);
        unpack("/released/" + commit + "/cell.zip", cell.configuration(0).nodeDir());

        for (int level = Math.max(releasedLevel, FeatureLevel.OLDEST_SERVED);
                level <= FeatureLevel.NEWEST;
                level++) {
            log.clear();
            try (GroupHost node = launch(cell);
                    TestClient client = new TestClient(cell, dir.resolve("client"))) {
                assertWelcomedAt(level, client);
                takeSnapshot(cell, client);
                if (level < FeatureLevel.NEWEST) {
                    client.sendSetFeatureLevel(level + 1);
                    client.awaitAnswer(AdminResultDecoder.TEMPLATE_ID, 0);
                }
            }
            assertEquals(
                    level == releasedLevel
                            ? List.of()
                            : List.of("feature level " + level + " is in force"),
                    levelChanges());
        }

        // The last snapshot holds the level, so this start does not raise it again.
        log.clear();
        try (GroupHost node = launch(cell);
                TestClient client = new TestClient(cell, dir.resolve("client"))) {
            assertWelcomedAt(FeatureLevel.NEWEST, client);
        }
        assertEquals(List.of(), levelChanges());
    }

    private static void assertWelcomedAt(final int level, final TestClient client) {
        client.queryStatusUntilAnswered();
        assertTrue(client.initialised);
        client.sendHello();
        client.awaitAnswer(ClientWelcomeDecoder.TEMPLATE_ID, 0);
        assertEquals(level, client.welcomedLevel);
    }

    private static void takeSnapshot(final TestCluster cell, final TestClient client) {
        final Path aeronDir = cell.configuration(0).aeronDir();
        final long before = NodeOperations.snapshotCount(aeronDir);
        TestCluster.await(
                20,
                () -> "a snapshot request",
                client::poll,
                () -> NodeOperations.requestSnapshot(aeronDir));
        TestCluster.await(
                20,
                () -> "a snapshot",
                client::poll,
                () -> NodeOperations.snapshotCount(aeronDir) > before);
    }

    private List<String> levelChanges() {
        return log.stream().filter(line -> line.matches("feature level \\d+ is in force")).toList();
    }

    private GroupHost launch(final TestCluster cell) {
        return GroupHost.launch(new PlacementContext(cell.configuration(0)).log(log::add));
    }

    private static void unpack(final String resource, final Path directory) throws IOException {
        try (InputStream in = ReleasedNodeDataTest.class.getResourceAsStream(resource);
                ZipInputStream zip = new ZipInputStream(in)) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                final Path file = directory.resolve(entry.getName());
                if (!entry.isDirectory()) {
                    Files.createDirectories(file.getParent());
                    Files.copy(zip, file);
                }
            }
        }
    }
}
