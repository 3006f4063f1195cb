package io.berth.ops.local;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.errors.UserError;
import java.io.IOException;
import java.io.InputStream;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Properties;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

class LocalClusterTest {
    @TempDir private Path directory;

    @Test
    void shouldLayOutPropertiesAndKeysForEveryProcess() throws IOException {
        final LocalCluster cluster = LocalCluster.create(context());

        for (int node = 0; node < 3; node++) {
            final Properties properties =
                    read(cluster.node(node).directory().resolve("node.properties"));
            assertEquals(Integer.toString(node), properties.getProperty("berth.node.id"));
            assertEquals(3, properties.getProperty("berth.cluster.members").split("\\|").length);
            assertEquals(
                    6,
                    properties
                            .getProperty("berth.cluster.members")
                            .split("\\|")[node]
                            .split(",")
                            .length);
            assertTrue(Files.isRegularFile(Path.of(properties.getProperty("berth.keys.file"))));
        }
        final Properties worker = read(cluster.worker(1).directory().resolve("worker.properties"));
        assertEquals("worker-1", worker.getProperty("berth.worker.name"));
        assertEquals("1", worker.getProperty("berth.worker.zone"));
        assertEquals(cluster.ingress(), worker.getProperty("berth.cluster.ingress"));
        assertTrue(Files.isRegularFile(Path.of(worker.getProperty("berth.keys.file"))));
    }

    @Test
    void shouldServeNoOtherUserUntilToldAndThenRememberIt() {
        LocalCluster.create(context());
        assertEquals("", ClusterDescription.read(directory).allowedUsers());

        LocalCluster.create(context().allowedUsers(AllowedUsers.of(List.of(" 1001", "root"))));
        LocalCluster.create(context());
        assertEquals("0,1001", ClusterDescription.read(directory).allowedUsers());

        LocalCluster.create(context().allowedUsers(AllowedUsers.of(List.of("none"))));
        assertEquals("", ClusterDescription.read(directory).allowedUsers());
        assertThrows(UserError.class, () -> AllowedUsers.of(List.of("no-such-user")));
        assertThrows(UserError.class, () -> AllowedUsers.of(List.of("all", "root")));
    }

    @Test
    void shouldFindAClusterAgainThatWasLaidOutBefore() {
        final LocalCluster created = LocalCluster.create(context());

        final LocalCluster opened = LocalCluster.open(directory);

        assertEquals(created.ingress(), opened.ingress());
        assertEquals(3, opened.nodes().size());
        assertEquals(2, opened.workers().size());
        assertEquals(created.node(2).aeronDirectory(), opened.node(2).aeronDirectory());
        assertEquals(created.ingress(), LocalCluster.create(context()).ingress());
    }

    @Test
    void shouldRefuseOtherNumbersInTheDirectoryOfACluster() {
        LocalCluster.create(context());

        assertRefused(
                "the cluster in "
                        + directory
                        + " has 3 nodes and 2 workers; give the same numbers or another --dir",
                () -> LocalCluster.create(context().nodes(1)));
    }

    @Test
    void shouldTakeNoPlaceThatSomethingElseHas() throws IOException {
        final Path mine = Files.createDirectory(directory.resolve("keys")).resolve("nodes.keys");
        Files.writeString(mine, "mine");

        final String line =
                assertThrows(UserError.class, () -> LocalCluster.create(context())).getMessage();

        assertTrue(
                line.startsWith(directory + " contains 'keys', which does not belong to a cluster"),
                line);
        assertEquals("mine", Files.readString(mine));
    }

    @Test
    void shouldNameAPortThatIsInUse() throws IOException {
        final LocalCluster cluster = LocalCluster.create(context());
        final int port = Integer.parseInt(cluster.ingress().split(",")[0].split(":")[1]);
        try (DatagramSocket socket = new DatagramSocket(port, InetAddress.getLoopbackAddress())) {
            assertEquals(port, socket.getLocalPort());

            assertRefused(
                    "port " + port + " of the cluster in " + directory + " is in use",
                    () -> LocalCluster.create(context()));
        }
    }

    @Test
    void shouldSayWhereNoClusterIs() {
        assertRefused(
                "no local cluster in " + directory + " (no cluster.properties there)",
                () -> LocalCluster.open(directory));
    }

    @Test
    void shouldRefuseValuesOutOfRangeWithTheRange() {
        assertRefused("nodes must be 1, 3, 5 or 7, not 2", () -> context().nodes(2).conclude());
        assertRefused("workers must be 0 to 7, not 8", () -> context().workers(8).conclude());
        assertRefused(
                "profile must be dev or low-latency, not slow",
                () -> context().profile("slow").conclude());
    }

    @Test
    void shouldRemoveATemporaryDirectoryWhenClosed() {
        final LocalCluster cluster =
                LocalCluster.create(new LocalClusterContext().nodes(1).workers(1));
        final Path temporary = cluster.directory();
        assertTrue(Files.isDirectory(temporary));

        cluster.close();
        cluster.close();

        assertFalse(Files.exists(temporary));
    }

    @Test
    void shouldTakeNumbersAndSettingsFromTheDirectory() throws IOException {
        LocalCluster.create(context().workerMemoryMb(512).profile("low-latency"));
        final Path node = directory.resolve("node-0").resolve("node.properties");
        Files.writeString(
                node,
                "# mine" + System.lineSeparator() + "berth.file.sync.level=1",
                StandardOpenOption.APPEND);

        final LocalCluster again =
                LocalCluster.create(new LocalClusterContext().directory(directory));

        assertEquals(2, again.workers().size());
        assertEquals(List.of(), again.changes());
        assertEquals("1", read(node).getProperty("berth.file.sync.level"));
        assertEquals("low-latency", read(node).getProperty("berth.profile"));
        assertTrue(Files.readString(node).contains("# mine"));
        assertEquals("512", workerMemory());
    }

    @Test
    void shouldSayWhatIsChangedOfAStoppedCluster() throws IOException {
        LocalCluster.create(context().workerMemoryMb(512));

        final LocalCluster again =
                LocalCluster.create(
                        new LocalClusterContext().directory(directory).workerMemoryMb(1024));

        assertEquals(List.of("berth.worker.memory.mb=1024 (was 512)"), again.changes());
        assertEquals("1024", workerMemory());
    }

    @Test
    void shouldStartOnlyWhatIsMissing() throws IOException {
        LocalCluster.create(context().workerMemoryMb(512));
        final Process process = runIn(directory.resolve("node-1"));
        try {
            final LocalCluster rest =
                    LocalCluster.create(new LocalClusterContext().directory(directory));

            assertTrue(rest.node(1).isRunning());
            assertFalse(rest.node(0).isRunning());
            rest.closeOwn();
            assertTrue(process.isAlive());
            assertRefused(
                    "part of the cluster in "
                            + directory
                            + " is running with different settings: berth.worker.memory.mb=1024 (was 512);"
                            + " omit that option, or run 'berth cluster stop' first",
                    () -> LocalCluster.create(context().workerMemoryMb(1024)));
        } finally {
            process.destroyForcibly();
        }
    }

    @Test
    void shouldDeleteSymbolicLinksButNotTheirTargets(@TempDir final Path outside)
            throws IOException {
        final LocalCluster cluster = LocalCluster.create(context());
        final Path kept = Files.createFile(outside.resolve("kept"));
        Files.createSymbolicLink(directory.resolve("node-0/link"), outside);
        Files.createSymbolicLink(directory.resolve("node-0/dangling"), outside.resolve("missing"));

        cluster.delete();

        assertFalse(Files.exists(directory.resolve("node-0")));
        assertTrue(Files.exists(kept));
    }

    @Test
    void shouldLeaveTheOriginalOfACopyAlone(@TempDir final Path copy) throws IOException {
        final LocalCluster original = LocalCluster.create(context());
        final Process process = runIn(directory.resolve("node-0"));
        final Path memory = Files.createDirectories(original.node(0).aeronDirectory());
        try {
            copy(directory, copy);

            final LocalCluster opened = LocalCluster.open(copy);
            assertFalse(opened.node(0).isRunning());
            opened.stop();
            opened.delete();

            assertTrue(process.isAlive());
            assertTrue(original.node(0).isRunning());
            assertTrue(Files.isDirectory(memory));
        } finally {
            process.destroyForcibly();
            Files.deleteIfExists(memory);
        }
    }

    @Test
    void shouldGiveACopyAddressesOfItsOwn(@TempDir final Path copy) throws IOException {
        final LocalCluster original = LocalCluster.create(context());
        copy(directory, copy);

        final LocalCluster started = LocalCluster.create(new LocalClusterContext().directory(copy));

        assertNotEquals(original.ingress(), started.ingress());
        assertNotEquals(original.node(0).aeronDirectory(), started.node(0).aeronDirectory());
        assertEquals(started.ingress(), LocalCluster.open(copy).ingress());
        assertEquals(
                copy.resolve("node-0").resolve("data").toString(),
                read(copy.resolve("node-0").resolve("node.properties"))
                        .getProperty("berth.node.dir"));
    }

    private static void assertRefused(final String message, final Executable attempt) {
        assertEquals(message, assertThrows(UserError.class, attempt).getMessage());
    }

    /** A process that stands for one of the cluster. */
    private static Process runIn(final Path home) throws IOException {
        final Process process = new ProcessBuilder("sleep", "60").directory(home.toFile()).start();
        ProcessIdentity.of(process.pid()).orElseThrow().write(home.resolve("pid"));
        return process;
    }

    private static void copy(final Path from, final Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (final Path file : files.skip(1).toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }

    private String workerMemory() throws IOException {
        return read(directory.resolve("worker-1").resolve("worker.properties"))
                .getProperty("berth.worker.memory.mb");
    }

    private LocalClusterContext context() {
        return new LocalClusterContext().nodes(3).workers(2).directory(directory);
    }

    private static Properties read(final Path file) throws IOException {
        final Properties properties = new Properties();
        try (InputStream in = Files.newInputStream(file)) {
            properties.load(in);
        }
        return properties;
    }

    @Test
    void shouldGainAnEventStoreButNeverDropOne(@TempDir final Path home) {
        final Supplier<LocalClusterContext> context =
                () -> new LocalClusterContext().directory(home);
        assertEquals(0, LocalCluster.create(context.get()).eventMembers().size());

        LocalCluster.create(context.get().eventMembers(3));

        assertEquals(3, LocalCluster.create(context.get()).eventMembers().size());
        assertThrows(UserError.class, () -> LocalCluster.create(context.get().eventMembers(0)));
    }
}
