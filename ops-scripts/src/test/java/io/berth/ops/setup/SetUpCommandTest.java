package io.berth.ops.setup;

import static io.berth.testing.Berth.BERTH;
import static io.berth.testing.Texts.assertHas;
import static io.berth.testing.Texts.assertLacks;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.authority.MasterKey;
import io.berth.node.member.NodeConfiguration;
import io.berth.ops.install.HostSettings;
import io.berth.tls.ClusterTls;
import io.berth.tls.LinkSettings;
import io.berth.transport.FreePorts;
import io.berth.wire.Identity;
import io.berth.worker.WorkerContext;
import io.berth.worker.load.HostMemory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.concurrent.CompletableFuture;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SetUpCommandTest {
    private static final String NODES = "192.0.2.1,192.0.2.2,192.0.2.3";

    @TempDir private Path directory;

    private Path file() {
        return directory.resolve("etc").resolve("it's.properties");
    }

    private String run(final int exitCode, final String line, final String... more) {
        return BERTH.run(line, more, "--config", file(), "--data", directory.resolve("my data"))
                .exits(exitCode)
                .text()
                .replaceAll(" +", " ");
    }

    @Test
    void shouldChangeAnAddressOnlyWhenToldAndKeepWhatAPersonWrote() throws IOException {
        final String said =
                run(
                        0,
                        "node init --allow-clear-text --id 1 --operator "
                                + Identity.generate().publicKey()
                                + " --nodes",
                        " 0=192.0.2.1:20110, 192.0.2.2; 192.0.2.3,");
        assertHas(said, "TCP 20110 operators", "UDP 20111-20114, ", "it'\\''s.properties'");
        Files.writeString(
                file(),
                "\uFEFF"
                        + (Files.readString(file()) + "# mine\nberth.sessions.max = \"9\"\n")
                                .replace("\n", "\r\n"));
        final String key = Files.readString(directory.resolve("my data/node.key"));
        run(0, "node init --id 1 --nodes " + NODES);
        final String moved = "node init --id 1 --nodes 192.0.2.1,192.0.2.2,192.0.2.9";
        assertTrue(run(2, moved).contains("--update sets berth.cluster.members="));
        assertTrue(
                run(2, "node init --update --id 0 --nodes " + NODES)
                        .contains("is of node 1, not 0"));
        run(0, moved, "--update");
        final String text = Files.readString(file());
        assertHas(text, "# mine", "|2,192.0.2.9:20110,");
        assertLacks(text, "192.0.2.3");
        assertEquals(9, NodeConfiguration.load(file()).maxSessions());
        assertEquals(key, Files.readString(directory.resolve("my data/node.key")));
    }

    @Test
    void shouldEncryptANewClusterWhoseMasterKeyCameFirst() throws IOException {
        BERTH.ok("node master-key --config", file());
        final Path key = file().resolveSibling("master.key");
        final Path elsewhere = Files.move(key, directory.resolve("key"));
        assertHas(
                run(2, "node init --open --id 0 --nodes " + NODES),
                "needs the cluster's master key");
        Files.move(elsewhere, key);

        assertHas(run(0, "node init --open --id 0 --nodes " + NODES), "TCP 20115");

        assertTrue(NodeConfiguration.load(file()).access().tls().isRequired());
        assertTrue(NodeConfiguration.load(file()).access().tls().links().isRequired());
    }

    @Test
    void shouldGiveAWorkerOneKeyThatOnlyItReads() throws IOException {
        final String line = "worker join w1 --nodes 127.0.0.1 --zone 2";
        final String said = run(0, line);
        final Path key = directory.resolve("my data/worker.key");
        assertHas(
                said,
                "berth keys add w1 " + Identity.load(key).publicKey() + " --role worker",
                "UDP 20210-20211 clients");
        assertEquals(said, run(0, line));
        assertEquals(
                "rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(key)));
        assertEquals("127.0.0.1:20210", WorkerContext.load(file()).endpoint().told());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "node init --nodes 127.0.0.1 | --operator is missing",
                "node init --open --nodes 127.0.0.1,127.0.0.2 | this host has 2 of the addresses",
                "node init --open --nodes 127.0.0.1,192.0.2.1 | use their network addresses",
                "node init --open --nodes 127.0.0.1,127.0.0.1:20114 | 5 apart",
                "node init --open --nodes 0.0.0.0 | not the address of one host",
                "node init --open --nodes 10.0.1 | not the address of one host",
                "node init --open --nodes ::1 --id 1 | --id is 0 to 0",
                "node init --open --id 0 --nodes 192.0.2.1 | or add --allow-clear-text",
                "node init --open --nodes ::1 --http 80 | berth.http.address=80 is not allowed",
                "worker join w --nodes 127.0.0.1 --zone 64 | berth.worker.zone=64 is not allowed",
                "worker join #w --nodes 127.0.0.1 | not allowed in a settings file"
            })
    void shouldSayInOneLineWhatIsWrongAndWriteNoSettings(final String line, final String cause) {
        final String said = run(2, line);
        assertTrue(said.contains(cause) && said.lines().count() == 1, said);
        assertFalse(Files.exists(file()));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
        node init --open --id 0 --nodes           | 192.0.2.1                       | 192.0.2.9:20111
        node init --open --id 0 --nodes           | 192.0.2.1 --http 192.0.2.1:8080 | 192.0.2.9:8080
        node init --open --id 0 --nodes           | 192.0.2.1 --http 127.0.0.1:8080 | 127.0.0.1:8080
        worker join w --nodes 192.0.2.5 --address | 192.0.2.1                       | 192.0.2.9:20210
        """)
    void shouldLetAnHttpAddressFollowTheAddressThatItWasMadeFrom(
            final String command, final String before, final String expected) {
        run(0, command.replace("--open", "--open --allow-clear-text") + " " + before);
        run(0, command + " 192.0.2.9 --update");

        assertEquals(expected, new HostSettings(file()).stored("berth.http.address"));
    }

    @Test
    void shouldRecordTheChoiceOfClearTextAlsoInAnExistingFile() throws IOException {
        final String init = "node init --open --id 0 --nodes " + NODES;
        run(0, init + " --allow-clear-text");
        Files.writeString(file(), Files.readString(file()).replace("berth.links=off", ""));
        assertTrue(run(2, init).contains("or add --allow-clear-text"));

        run(0, init + " --allow-clear-text");

        assertEquals("off", new HostSettings(file()).stored("berth.links"));
    }

    @Test
    void shouldOfferMemoryThatTheHostHasAndOnlyWarnAboutMore() {
        final String join = "worker join w --nodes 127.0.0.1";
        run(0, join);
        assertEquals(HostMemory.ofThisHost().offerMb(), WorkerContext.load(file()).memoryMb());

        assertTrue(run(0, join + " --update --memory 16777216").contains("this host has only"));
        assertTrue(run(0, join).contains("memory for sandboxes: 16777216 MB"));
    }

    @Test
    void shouldKeepTheModeOfASettingsFileThatItUpdates() throws IOException {
        run(0, "worker join w --nodes 127.0.0.1");
        Files.setPosixFilePermissions(file(), PosixFilePermissions.fromString("rw-r-----"));

        run(0, "worker join w --nodes 127.0.0.1 --zone 1");

        assertEquals(
                "rw-r-----", PosixFilePermissions.toString(Files.getPosixFilePermissions(file())));
    }

    @Test
    void shouldRequireLinksInNewSettingsIfTheCaAsksForThem() throws IOException {
        writeAuthority(true);

        final String printed = run(0, "node init --open --nodes 127.0.0.1");

        assertHas(printed, "TCP 20115 nodes, workers");
        assertLacks(printed, "UDP");
        assertEquals(LinkSettings.REQUIRED, NodeConfiguration.load(file()).access().tls().links());
    }

    @Test
    void shouldKeepTheLinksOfAWorkerAndPrintThePortsOfItsMode() throws IOException {
        final String join = "worker join w --nodes 127.0.0.1";
        writeAuthority(false);
        assertLacks(run(0, join), "20215");
        writeAuthority(true);
        assertLacks(run(0, join), "20215");

        Files.writeString(
                file(), Files.readString(file()) + "berth.tls=required\nberth.links=optional\n");

        assertHas(run(0, join), "TCP 20215 clients", "UDP 20210-20211");
    }

    @Test
    void shouldLetTheDoctorRefuseATakenPortForLinksAndTheProfileThatHasNone() throws IOException {
        writeAuthority(true);
        final int first = new FreePorts().nextRun(6);
        run(0, "node init --open --nodes 127.0.0.1:" + first);
        final Path worker = file().resolveSibling("worker.properties");
        BERTH.run(
                        "worker join w --nodes 127.0.0.1 --address 127.0.0.1:" + first,
                        "--config",
                        worker,
                        "--data",
                        directory.resolve("worker"))
                .exits(0);
        try (ServerSocket other =
                new ServerSocket(first + 5, 1, InetAddress.getLoopbackAddress())) {
            final String taken =
                    "TCP port "
                            + other.getLocalPort()
                            + " of 127.0.0.1, which links need, cannot be bound";
            assertHas(
                    BERTH.run("doctor --profile low-latency --config", file()).exits(1).text(),
                    taken,
                    "concerns only UDP");
            CompletableFuture.runAsync(() -> CloseHelper.quietClose(() -> other.accept().close()));
            assertHas(
                    BERTH.run("doctor --config", worker).exits(1).text(),
                    taken,
                    "this worker does not respond there");
        }
    }

    private void writeAuthority(final boolean requiresLinks) throws IOException {
        Files.writeString(
                Files.createDirectories(file().getParent()).resolve("ca.crt"),
                ClusterTls.textOf(MasterKey.generate().authority(), requiresLinks));
    }
}
