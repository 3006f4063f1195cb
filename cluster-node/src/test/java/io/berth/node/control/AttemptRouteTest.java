package io.berth.node.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.berth.cluster.ServiceWindow;
import io.berth.control.ControlChannel;
import io.berth.control.ControlException;
import io.berth.node.TestCluster;
import io.berth.node.member.NodeAccess;
import io.berth.node.member.NodeConfiguration;
import io.berth.repeat.AttemptQuery;
import io.berth.wire.AccessList;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AttemptRouteTest {
    @Test
    void shouldNotSpeakForAllWorkersWhileItIsCutOffFromItsCell(@TempDir final Path dir)
            throws IOException {
        final NodeConfiguration node = new TestCluster(dir, 1).configuration(0);
        Files.createDirectories(node.nodeDir());
        final NodeAccess caughtUp = new NodeAccess(node, line -> {});
        caughtUp.view().list(AccessList.OPEN);
        caughtUp.keep(AccessList.OPEN);
        final AtomicBoolean isSettled = new AtomicBoolean(true);
        // No service runs: a look that is taken up ends with this.
        final String takenUp = "its state machine is too busy to respond";
        try (ControlServer server =
                new ControlServer(node, new NodeAccess(node, line -> {}), line -> {}, null)) {
            server.route(AttemptQuery.PATH, new AttemptRoute(new ServiceWindow(), isSettled::get));
            server.admitBy(caughtUp);
            assertEquals(takenUp, refusal(node, 0));

            isSettled.set(false);

            assertEquals("it is neither leader nor follower", refusal(node, 0));
            assertEquals(takenUp, refusal(node, 7));
        }
    }

    private static String refusal(final NodeConfiguration node, final long worker) {
        final ControlChannel channel = new ControlChannel(node.self().ingress(), () -> null);
        final String look =
                ControlChannel.request(AttemptQuery.PATH, "tenant", "shop", "worker", worker);
        return assertThrows(ControlException.class, () -> channel.ask(look, null, 60_000))
                .getMessage();
    }
}
