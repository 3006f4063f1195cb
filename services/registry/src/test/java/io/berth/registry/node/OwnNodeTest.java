package io.berth.registry.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.berth.config.ProcessProperties;
import io.berth.control.ControlException;
import io.berth.node.group.GroupContext;
import io.berth.node.member.NodeConfiguration;
import io.berth.transport.FreePorts;
import io.berth.wire.Identity;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
@Tag("concurrent")
class OwnNodeTest {
    @Test
    void shouldNotAskTheLeaderBeforeItsOwnKeyIsEnrolled(@TempDir final Path directory) {
        final FreePorts ports = new FreePorts();
        final StringBuilder member = new StringBuilder("0");
        for (int i = 0; i < 5; i++) {
            member.append(",127.0.0.1:").append(ports.next());
        }
        final Properties settings = new Properties();
        settings.setProperty("berth.node.id", "0");
        settings.setProperty("berth.cluster.members", member.toString());
        settings.setProperty("berth.node.dir", directory.toString());
        settings.setProperty("berth.keys.operator", Identity.generate().publicKey().toString());
        final NodeConfiguration configuration =
                NodeConfiguration.read(new ProcessProperties(settings, Map.of(), new Properties()));
        final OwnNode node = new OwnNode(configuration, line -> {});
        node.onStart(new GroupContext(configuration));

        final ControlException refusal =
                assertThrows(
                        ControlException.class,
                        () -> node.withLeader((leader, documents) -> fail("a session opened")));

        assertEquals(ControlException.BUSY, refusal.status());
        assertTrue(
                refusal.getMessage().startsWith("it has not enrolled its key yet"),
                refusal::getMessage);
    }
}
