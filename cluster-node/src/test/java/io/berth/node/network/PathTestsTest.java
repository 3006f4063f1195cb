package io.berth.node.network;

import static io.berth.testing.Texts.assertHas;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.authority.Issuer;
import io.berth.authority.MasterKey;
import io.berth.tls.ClusterTls;
import io.berth.tls.IssuedCertificate;
import io.berth.tls.LinkSettings;
import io.berth.tls.WarmUpCertificate;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class PathTestsTest {
    private final List<String> notes = new ArrayList<>();
    private ServerSocket server;

    @AfterEach
    void closeServer() {
        CloseHelper.quietClose(server);
    }

    @Test
    void shouldAcceptOnlyANodeOfTheSameCluster() throws IOException {
        final MasterKey master = MasterKey.generate();
        final IssuedCertificate node = Issuer.forNode(master, Duration.ofDays(1));
        final ClusterTls own = ClusterTls.pinned(ClusterTls.fingerprint(master.authority()));

        assertEquals(List.of(), new PathTests("a", "b").linkToNode(serve(node), own).broken());
        assertHas(
                new PathTests("a", "b")
                        .linkToNode(serve(node), ClusterTls.pinned(new byte[32]))
                        .broken()
                        .get(0),
                "from a to b carries no link");
    }

    @Test
    void shouldMakeAWorkerProveItsNameUnlessItIsAnException() throws IOException {
        assertEquals(List.of(), testWorker("w1", LinkSettings.REQUIRED));
        assertHas(testWorker("w2", LinkSettings.REQUIRED).get(0), "not that of the worker w2");
        assertEquals(List.of(), notes);

        assertEquals(List.of(), testWorker("w2", LinkSettings.ofPeer("required", "127.0.0.0/8")));
        assertHas(notes.get(0), "so its calls use UDP");
    }

    private List<String> testWorker(final String name, final LinkSettings links)
            throws IOException {
        final IssuedCertificate worker = WarmUpCertificate.of("w1");
        return new PathTests("a", "b")
                .worker(
                        name,
                        serve(worker),
                        links,
                        ClusterTls.pinned(ClusterTls.fingerprint(worker.own())),
                        notes::add)
                .broken();
    }

    /** Serves one handshake, and returns the first endpoint of that process. */
    private String serve(final IssuedCertificate certificate) throws IOException {
        closeServer();
        final ServerSocket socket =
                certificate
                        .context()
                        .getServerSocketFactory()
                        .createServerSocket(0, 1, InetAddress.getLoopbackAddress());
        server = socket;
        CompletableFuture.runAsync(
                () ->
                        CloseHelper.quietClose(
                                () -> {
                                    try (Socket link = socket.accept()) {
                                        link.getInputStream().read();
                                    }
                                }));
        return "127.0.0.1:" + (socket.getLocalPort() - LinkSettings.PORT_OFFSET);
    }
}
