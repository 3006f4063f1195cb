package io.berth.front.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.berth.testing.Program;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class SocketOwnersTest {
    private static final int NOBODY = 65_534;

    @BeforeAll
    static void requireNetlink() {
        assumeTrue(SocketOwners.NETLINK.join() >= 0, "this test needs Linux's sock_diag");
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1", "::1"})
    void shouldFindTheOwnerOnlyWhileTheSocketIsOpen(final String host) throws IOException {
        assumeTrue(
                host.contains(".") || Files.exists(Path.of("/proc/net/if_inet6")),
                "this test needs IPv6");
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getByName(host));
                Socket client = new Socket(host, server.getLocalPort());
                Socket accepted = server.accept()) {
            final Number own = (Number) Files.getAttribute(Path.of("/proc/self"), "unix:uid");
            assertEquals(own.longValue(), ownerOfPeer(accepted));

            client.getInputStream().close();

            assertEquals(SocketOwners.UNKNOWN, ownerOfPeer(accepted));
        }
    }

    @Test
    void shouldNotTakeAListenerForAConnection() throws IOException {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            assertEquals(
                    SocketOwners.UNKNOWN,
                    SocketOwners.find(
                            (InetSocketAddress) server.getLocalSocketAddress(),
                            new InetSocketAddress(server.getInetAddress(), 1)));
        }
    }

    @Test
    void shouldFindAnotherUser(@TempDir final Path directory) throws IOException {
        Program.requireAll("setpriv", "curl");
        assumeTrue("root".equals(System.getProperty("user.name")), "this test needs root");
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            server.setSoTimeout(30_000);
            final Process curl =
                    Program.of(
                                    "setpriv --clear-groups --reuid %s curl -qs --noproxy * 127.0.0.1:%s"
                                            .formatted(NOBODY, server.getLocalPort()))
                            .start(directory.resolve("curl.log"));
            try (Socket accepted = server.accept()) {
                assertEquals(NOBODY, ownerOfPeer(accepted));
            } finally {
                Program.kill(curl);
            }
        }
    }

    private static long ownerOfPeer(final Socket accepted) {
        return SocketOwners.find(
                (InetSocketAddress) accepted.getRemoteSocketAddress(),
                (InetSocketAddress) accepted.getLocalSocketAddress());
    }
}
