package io.berth.node.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.node.BerthNode;
import io.berth.node.NodeProcess;
import io.berth.node.TestCluster;
import io.berth.node.member.MemberEndpoints;
import io.berth.node.member.NodeOperations;
import io.berth.node.member.NodeStartException;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.nio.channels.DatagramChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import org.agrona.IoUtil;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class NodeLauncherTest {
    @TempDir private Path dir;
    private TestCluster cell;
    private Properties properties;
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    @BeforeEach
    void makeCell() throws Exception {
        cell = new TestCluster(dir, 1);
        properties = cell.properties(0);
    }

    private int run(final String... args) {
        final PrintStream stream = new PrintStream(err, true, StandardCharsets.UTF_8);
        return BerthNode.launcher(stream, stream, context -> {}).run(args);
    }

    private int runConfigured() throws Exception {
        return run(cell.write(properties).toString());
    }

    /** Beside the one that says what is in force. */
    private void assertOneLine(final String expected) {
        final String text = withoutSettings(err.toString(StandardCharsets.UTF_8));
        assertEquals(1, text.lines().count(), text);
        assertTrue(text.matches("(?s)[-0-9]{10}T[:0-9]{8}\\.\\d{3}Z berth node: .*"), text);
        assertTrue(text.contains(expected), text);
    }

    private static String withoutSettings(final String text) {
        return text.replaceFirst("(?m)^\\S+ berth node: settings from file: .*\\R", "");
    }

    @Test
    void shouldSayThatThePathOfTheConfigurationIsMissing() {
        assertEquals(NodeStartException.EXIT_CONFIGURATION, run());
        assertOneLine("expected one argument");
    }

    @Test
    void shouldSayThatTheConfigurationDoesNotExist() {
        assertEquals(NodeStartException.EXIT_CONFIGURATION, run(dir.resolve("nothing").toString()));
        assertOneLine("does not exist");
    }

    @Test
    void shouldSayThatTheConfigurationCannotBeRead() throws Exception {
        assertEquals(NodeStartException.EXIT_CONFIGURATION, run(dir.toString()));
        assertOneLine("can't be read");
        err.reset();
        final Path binary =
                Files.write(dir.resolve("binary"), new byte[] {(byte) 0xFF, (byte) 0xFE, 0x5C});
        assertEquals(NodeStartException.EXIT_CONFIGURATION, run(binary.toString()));
        assertOneLine("is not a properties file");
    }

    @Test
    void shouldSayWhichKeyIsWrong() throws Exception {
        properties.setProperty("berth.sessions.max", "many");
        assertEquals(NodeStartException.EXIT_CONFIGURATION, runConfigured());
        assertOneLine(
                "berth.sessions.max=many is not allowed: expected a whole number from 1 to 1200");
    }

    @Test
    void shouldSayWhichPortIsInUse() throws Exception {
        final String consensus = MemberEndpoints.parse(cell.members).get(0).consensus();
        try (DatagramChannel taken = DatagramChannel.open()) {
            taken.bind(new InetSocketAddress(TestCluster.HOST, MemberEndpoints.port(consensus)));
            assertEquals(NodeStartException.EXIT_ENVIRONMENT, runConfigured());
        }
        assertOneLine("the consensus endpoint " + consensus + " of node 0 is in use");
    }

    @Test
    void shouldNotSendClearTextOverANetworkUnasked() throws Exception {
        properties.setProperty(
                "berth.cluster.members", cell.members.replace(TestCluster.HOST, "192.0.2.1"));
        assertEquals(NodeStartException.EXIT_CONFIGURATION, runConfigured());
        assertOneLine("allow that on a private network with berth.links=off");
    }

    @Test
    void shouldSayThatAnAddressIsNotOfThisMachine() throws Exception {
        properties.setProperty(
                "berth.cluster.members", cell.members.replace(TestCluster.HOST, "192.0.2.1"));
        properties.setProperty("berth.links", "off");
        assertEquals(NodeStartException.EXIT_ENVIRONMENT, runConfigured());
        assertOneLine("is not an address of this machine");
    }

    @Test
    void shouldSayThatSharedMemoryIsShort() throws Exception {
        properties.setProperty("berth.shm.min", "512g");
        assertEquals(NodeStartException.EXIT_ENVIRONMENT, runConfigured());
        assertOneLine("MiB free and the node needs 524288 MiB");
    }

    @Test
    void shouldRefuseADirectoryThatCannotBeClosedToOtherUsers() throws Exception {
        final Path shared = Files.createDirectory(dir.resolve("shared"));
        Files.setAttribute(shared, "unix:mode", 01777);
        properties.setProperty("berth.node.dir", shared.toString());
        assertEquals(NodeStartException.EXIT_ENVIRONMENT, runConfigured());
        assertOneLine("other users of this host can read berth.node.dir");
    }

    @Test
    void shouldSayThatTheDirectoryCannotBeMade() throws Exception {
        final Path file = Files.createFile(dir.resolve("file"));
        properties.setProperty("berth.node.dir", file.resolve("node").toString());
        assertEquals(NodeStartException.EXIT_ENVIRONMENT, runConfigured());
        assertOneLine("berth.node.dir=");
    }

    @Test
    void shouldSayThatTheDirectoryIsNotWritable() throws Exception {
        // Nobody makes a file there, not even root.
        properties.setProperty("berth.node.dir", "/proc");
        assertEquals(NodeStartException.EXIT_ENVIRONMENT, runConfigured());
        assertOneLine("is not writable");
    }

    @Tag("long")
    @Test
    void shouldRefuseASecondNodeRestartAfterAKillAndEndGracefullyOnRequest() throws Exception {
        final Path file = cell.write(properties);
        final Path aeronDir = cell.configuration(0).aeronDir();
        try (NodeProcess first = new NodeProcess(cell, file)) {
            first.awaitReady();
            assertEquals(NodeStartException.EXIT_ENVIRONMENT, run(file.toString()));
            assertOneLine(
                    "berth.node.dir="
                            + cell.configuration(0).nodeDir()
                            + " is in use by another node");
            err.reset();
            final Properties sameDriver = cell.properties(0);
            sameDriver.setProperty("berth.node.dir", dir.resolve("elsewhere").toString());
            sameDriver.setProperty("berth.aeron.dir", aeronDir.toString());
            assertEquals(
                    NodeStartException.EXIT_ENVIRONMENT, run(cell.write(sameDriver).toString()));
            assertOneLine("berth.aeron.dir=" + aeronDir + " is in use by another node");
            first.kill();
        }
        try (NodeProcess second = new NodeProcess(cell, file)) {
            second.awaitReady();
            TestCluster.await(
                    20,
                    () -> "a leader after the restart: " + second.err(),
                    () -> {},
                    () -> NodeOperations.readStatus(aeronDir).isLeader());
            assertTrue(
                    second.out().contains("Pause Full (System.gc())"),
                    "the state is tenured before the node leads: " + second.out());
            second.terminate();
            assertEquals(NodeLauncher.EXIT_OK, second.awaitExit());
            assertTrue(second.out().contains("berth node 0: stopped"), second.out());
            assertTrue(
                    second.err()
                            .lines()
                            .allMatch(
                                    line ->
                                            line.contains(" leads ")
                                                    || line.endsWith("is no longer the leader")
                                                    || line.contains(": settings ")),
                    second.err());
            assertFalse(Files.exists(aeronDir));
        } finally {
            IoUtil.delete(aeronDir.toFile(), true);
        }
    }
}
