package io.berth.events.member;

import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.berth.config.ProcessProperties;
import io.berth.node.member.NodeAccess;
import io.berth.node.member.NodeConfiguration;
import io.berth.schemas.protocol.KeyRole;
import io.berth.wire.AccessList;
import io.berth.wire.Grant;
import io.berth.wire.Identity;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterKeysTest {
    @Test
    void shouldKnowAKeyThatItsNodeHasSavedWhileTheNodeThatItAsksIsSilent(
            @TempDir final Path directory) throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            final Properties file = new Properties();
            file.setProperty("berth.node.id", "0");
            file.setProperty("berth.node.dir", directory.toString());
            file.setProperty(
                    "berth.cluster.members",
                    "0,127.0.0.1:%d,127.0.0.1:2,127.0.0.1:3,127.0.0.1:4,127.0.0.1:5"
                            .formatted(silent.getLocalPort()));
            final NodeConfiguration node =
                    NodeConfiguration.read(new ProcessProperties(file, Map.of(), new Properties()));
            final NodeAccess ofNode = new NodeAccess(node, line -> {});
            ofNode.identity();
            final ClusterKeys keys = new ClusterKeys(node, line -> {});
            final Grant added = Grant.of("ann", Identity.generate().publicKey(), KeyRole.OPERATOR);
            ofNode.keep(AccessList.OPEN.add(added).require(true));

            keys.refresh();

            assertNotNull(keys.access().known().find(added.key()));
        }
    }
}
