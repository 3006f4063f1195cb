package io.berth.events.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import io.berth.concurrent.Await;
import io.berth.config.ProcessProperties;
import io.berth.control.ControlChannel;
import io.berth.control.ControlException;
import io.berth.control.Fields;
import io.berth.control.RouteTable;
import io.berth.control.RouteTable.Login;
import io.berth.node.member.NodeAccess;
import io.berth.node.member.NodeConfiguration;
import io.berth.schemas.protocol.KeyRole;
import io.berth.testing.HttpServers;
import io.berth.wire.AccessList;
import io.berth.wire.Grant;
import io.berth.wire.Identity;
import io.berth.wire.KeyPages;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterKeysTest {
    private final List<HttpServer> servers = new ArrayList<>();

    @AfterEach
    void stopServers() {
        servers.forEach(server -> server.stop(0));
    }

    @Test
    void shouldKnowAKeyThatItsNodeHasSavedWhileTheNodeThatItAsksIsSilent(
            @TempDir final Path directory) throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            final NodeConfiguration node = nodeAt(directory, silent.getLocalPort());
            final NodeAccess ofNode = new NodeAccess(node, line -> {});
            ofNode.identity();
            final ClusterKeys keys = new ClusterKeys(node, line -> {});
            final Grant added = Grant.of("ann", Identity.generate().publicKey(), KeyRole.OPERATOR);
            ofNode.keep(AccessList.OPEN.add(added).require(true));

            keys.refresh();

            assertNotNull(keys.access().known().find(added.key()));
        }
    }

    @Test
    void shouldAdmitAKeyThatWasAddedJustAfterItHasReadTheList(@TempDir final Path directory)
            throws IOException {
        final Identity old = Identity.generate();
        final Identity next = Identity.generate();
        final AtomicReference<AccessList> list =
                new AtomicReference<>(
                        AccessList.OPEN
                                .add(Grant.of("ann", old.publicKey(), KeyRole.OPERATOR))
                                .require(true));
        final RouteTable ofNode = new RouteTable(list::get, () -> true, Exception::toString);
        ofNode.add(
                NodeAccess.LIST_PATH,
                Login.NONE,
                request -> request.answer(KeyPages.toBytes(list.get())));
        final HttpServer node = serve(ofNode);
        final ClusterKeys keys =
                new ClusterKeys(nodeAt(directory, node.getAddress().getPort()), line -> {});
        final RouteTable ofMember =
                new RouteTable(keys.access()::known, () -> true, Exception::toString);
        ofMember.onUnknownKey(keys::refreshNow);
        ofMember.add("/", Login.CURRENT_KEY, request -> request.answer(new Fields()));
        final String member = "127.0.0.1:" + serve(ofMember).getAddress().getPort();
        assertTrue(
                Await.until(
                        Duration.ofSeconds(30),
                        () -> {
                            keys.refresh();
                            return keys.access().known().isRequired();
                        }));

        list.set(list.get().rotate("ann", next.publicKey()));

        new ControlChannel(member, () -> next).ask("/", null, 30_000);
        final Identity stranger = Identity.generate();
        assertEquals(
                ControlException.REFUSED,
                assertThrows(
                                ControlException.class,
                                () ->
                                        new ControlChannel(member, () -> stranger)
                                                .ask("/", null, 30_000))
                        .status());
    }

    private HttpServer serve(final RouteTable routes) throws IOException {
        final HttpServer server = HttpServers.bind(new InetSocketAddress("127.0.0.1", 0));
        servers.add(server);
        HttpServers.serve(server, routes);
        server.start();
        return server;
    }

    private static NodeConfiguration nodeAt(final Path directory, final int port) {
        final Properties file = new Properties();
        file.setProperty("berth.node.id", "0");
        file.setProperty("berth.node.dir", directory.toString());
        file.setProperty(
                "berth.cluster.members",
                "0,127.0.0.1:%d,127.0.0.1:2,127.0.0.1:3,127.0.0.1:4,127.0.0.1:5".formatted(port));
        return NodeConfiguration.read(new ProcessProperties(file, Map.of(), new Properties()));
    }
}
