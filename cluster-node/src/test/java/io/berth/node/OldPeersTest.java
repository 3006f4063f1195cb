package io.berth.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.cluster.OldPeers;
import io.berth.node.group.GroupHost;
import io.berth.placement.state.FeatureLevel;
import io.berth.schemas.protocol.AdminResultDecoder;
import io.berth.schemas.protocol.ClientWelcomeDecoder;
import io.berth.schemas.protocol.HelloRejectedDecoder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Every Hello here has the same header, so only the announced version tells the peers apart. */
@Timeout(120)
class OldPeersTest {
    private final List<String> log = new CopyOnWriteArrayList<>();

    @Test
    void shouldRefusePeersThatAnnounceAnOldVersionOrNone(@TempDir final Path dir)
            throws IOException {
        final TestCluster cell = new TestCluster(dir, 1);
        try (GroupHost node =
                GroupHost.launch(new PlacementContext(cell.configuration(0)).log(log::add))) {
            try (TestClient served =
                    new TestClient(cell, dir.resolve("served"), FeatureLevel.OLDEST_SERVED)) {
                served.awaitInitialised();
                served.sendHello();
                served.awaitAnswer(ClientWelcomeDecoder.TEMPLATE_ID, 0);
            }
            for (final int version : new int[] {0, FeatureLevel.OLDEST_SERVED - 1}) {
                try (TestClient old =
                        new TestClient(cell, dir.resolve("old-" + version), version)) {
                    old.sendHello();
                    old.sendQueryStatus();
                    old.awaitAnswer(AdminResultDecoder.TEMPLATE_ID, 0);
                    assertEquals(
                            List.of(
                                    HelloRejectedDecoder.TEMPLATE_ID,
                                    AdminResultDecoder.TEMPLATE_ID),
                            old.templates);
                }
            }
        }

        final String rest =
                " at "
                        + TestCluster.HOST
                        + " that is older than release 0.5: "
                        + OldPeers.UPGRADE_STEP;
        assertEquals(
                List.of("refused a client" + rest, "refused a tool" + rest),
                log.stream().filter(line -> line.startsWith("refused")).toList());
    }
}
