package io.berth.node.access;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.driver.media.UdpChannel;
import io.berth.config.ProcessProperties;
import io.berth.node.TestCluster;
import io.berth.node.member.AccessSettings;
import io.berth.node.member.NodeAccess;
import io.berth.node.member.NodeConfiguration;
import io.berth.node.storage.SnapshotBackup;
import io.berth.schemas.protocol.KeyRole;
import io.berth.wire.AccessList;
import io.berth.wire.Grant;
import io.berth.wire.Identity;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MemberSourcesTest {
    @TempDir private Path dir;
    private final List<String> said = new CopyOnWriteArrayList<>();
    private Properties settings;
    private NodeAccess access;

    @BeforeEach
    void configure() throws IOException {
        settings = new TestCluster(dir, 3).properties(0);
    }

    @Test
    void shouldDropInANewCellAlsoOnceItHasData() throws IOException {
        assertFalse(start().getAsBoolean());
        writeData();
        assertFalse(start().getAsBoolean());
    }

    @Test
    void shouldOnlyWarnOnReleasedDataUntilSourcesAreSet() throws IOException {
        writeData();
        assertTrue(start().getAsBoolean());
        TestCluster.await(30, () -> "a warning", () -> {}, () -> !said.isEmpty());
        assertTrue(said.get(0).startsWith("warning: 127.0.0.9 sends"), said::toString);

        access.keep(AccessList.OPEN);
        assertTrue(start().getAsBoolean());
        Files.delete(dir.resolve("node-0/cluster/recording.log"));
        assertTrue(start().getAsBoolean(), "it fetches the log anew");

        settings.setProperty(AccessSettings.SOURCES, "127.0.0.8");
        assertFalse(start().getAsBoolean());
    }

    @Test
    void shouldDropOnReleasedDataOnceKeysAreRequired() throws IOException {
        final Grant ann = Grant.of("ann", Identity.generate().publicKey(), KeyRole.OPERATOR);
        settings.setProperty("berth.keys.operator", ann.key().toString());
        writeData();
        final BooleanSupplier hears = start();
        assertTrue(hears.getAsBoolean(), "that setting is for new cells");

        access.view().list(AccessList.OPEN.add(ann).require(true));
        assertFalse(hears.getAsBoolean());
        access.keep(access.view().list());
        assertFalse(start().getAsBoolean());
    }

    private void writeData() throws IOException {
        for (final String name : List.of(SnapshotBackup.RECORDING_LOG, SnapshotBackup.CATALOG)) {
            final Path file = dir.resolve("node-0").resolve(name);
            Files.createDirectories(file.getParent());
            Files.writeString(file, "data");
        }
    }

    /** Tells whether the consensus port hears a stranger. */
    private BooleanSupplier start() throws IOException {
        final NodeConfiguration node =
                NodeConfiguration.read(new ProcessProperties(settings, Map.of(), new Properties()));
        access = new NodeAccess(node, said::add);
        final MemberSources sources = new MemberSources(node, access, said::add);
        final UdpChannel port = UdpChannel.parse("aeron:udp?endpoint=" + node.self().consensus());
        final InetAddress stranger = InetAddress.getByName("127.0.0.9");
        return () -> sources.of(port).test(stranger);
    }
}
