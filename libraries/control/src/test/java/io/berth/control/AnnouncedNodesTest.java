package io.berth.control;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.sun.net.httpserver.HttpServer;
import io.berth.config.KnownNodes;
import io.berth.testing.HttpServers;
import io.berth.wire.AccessList;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AnnouncedNodesTest {
    @Test
    void shouldReachASuccessorThatARefusalAnnounces() throws IOException {
        final HttpServer successor = serve(null, request -> request.answer(new byte[] {1}));
        final HttpServer follower =
                serve(
                        "0=" + address(successor),
                        request -> {
                            throw new ControlException(ControlException.BUSY, "it does not lead");
                        });
        try {
            final AnyNode nodes = new AnyNode(address(follower), () -> null);
            assertEquals(1, nodes.ask("/lead", null, 30_000)[0]);
            assertEquals(
                    List.of(address(successor)),
                    nodes.known().stream().map(ControlChannel::address).toList());
        } finally {
            KnownNodes.of(address(follower)).learn(address(follower));
            follower.stop(0);
            successor.stop(0);
        }
    }

    @Test
    void shouldKeepHostNamesAndIgnoreAMalformedList() {
        final KnownNodes nodes = KnownNodes.of("one.invalid:1,127.0.7.2:1");
        nodes.learn("0=127.0.7.1:1,1=127.0.7.9:1");
        nodes.learn("nonsense");
        assertEquals(List.of("127.0.7.1:1", "127.0.7.9:1", "one.invalid:1"), nodes.addresses());
    }

    @Test
    void shouldUseStoredAddressesOnlyWhileTheSettingsAreUnchanged(@TempDir final Path dir)
            throws IOException {
        final Path file =
                Files.write(
                        dir.resolve("nodes"),
                        new Fields()
                                .with("configured", "0=127.0.7.3:1")
                                .with("current", "0=127.0.7.4:1")
                                .toBytes());
        NodeListWatch.start("127.0.7.3:1", file, line -> {}).close();
        NodeListWatch.start("127.0.7.5:1", file, line -> {}).close();
        assertEquals("0=127.0.7.4:1", KnownNodes.of("127.0.7.3:1").current());
        assertEquals("0=127.0.7.5:1", KnownNodes.of("127.0.7.5:1").current());
    }

    private static HttpServer serve(final String members, final ControlRoute route)
            throws IOException {
        final RouteTable routes =
                new RouteTable(() -> AccessList.OPEN, () -> true, Exception::toString);
        routes.add("/lead", RouteTable.Login.NONE, route);
        routes.announce(() -> members);
        final HttpServer server = HttpServers.bind(new InetSocketAddress("127.0.0.1", 0));
        HttpServers.serve(server, routes);
        server.start();
        return server;
    }

    private static String address(final HttpServer server) {
        return "127.0.0.1:" + server.getAddress().getPort();
    }
}
