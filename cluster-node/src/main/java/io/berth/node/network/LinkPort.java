package io.berth.node.network;

import io.berth.link.LinkTls;
import io.berth.node.member.MemberEndpoints;
import io.berth.tls.ClusterTls;
import io.berth.tls.LinkSettings;
import io.berth.tls.ServerRole;
import io.berth.tls.TlsClient;
import io.berth.tls.TlsMismatch;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.nio.channels.ServerSocketChannel;
import java.security.cert.X509Certificate;
import java.util.Optional;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;

/**
 * The TCP port on which a node, an event store member or a worker accepts links, for tests of it.
 */
public record LinkPort(String host, int port) {
    private static final int HANDSHAKE_MS = 10_000;

    /** Returns the port of the process with this first endpoint. */
    public static LinkPort of(final String endpoint) {
        return new LinkPort(
                MemberEndpoints.host(endpoint),
                MemberEndpoints.port(endpoint) + LinkSettings.PORT_OFFSET);
    }

    /** Returns why a process on this host could not listen there. */
    public Optional<String> whyNotFree() {
        try (ServerSocketChannel socket = ServerSocketChannel.open()) {
            socket.bind(address());
            return Optional.empty();
        } catch (final IOException failure) {
            return Optional.of(
                    "TCP port %s of %s, which links need, cannot be bound (%s)"
                            .formatted(port, host, failure.getMessage()));
        }
    }

    /** Throws unless a handshake proves that the worker with this name listens there. */
    public void requireWorker(final String name, final ClusterTls tls) throws IOException {
        LinkTls.toWorker(tls, name).check(handshake(tls, ServerRole.WORKER));
    }

    X509Certificate handshake(final ClusterTls tls, final ServerRole role) throws IOException {
        final TlsClient client = tls.client(role);
        try (Socket plain = new Socket(Proxy.NO_PROXY)) {
            plain.connect(address(), PathTests.CONNECT_MS);
            plain.setSoTimeout(HANDSHAKE_MS);
            final SSLSocket socket =
                    (SSLSocket)
                            client.context()
                                    .getSocketFactory()
                                    .createSocket(plain, host, port, true);
            socket.startHandshake();
            return (X509Certificate) socket.getSession().getPeerCertificates()[0];
        } catch (final SSLException failure) {
            // The advice about a server without TLS applies only to control ports.
            throw client.explain(failure) instanceof TlsMismatch mismatch
                            && !mismatch.isServerPlain()
                    ? mismatch
                    : failure;
        }
    }

    private InetSocketAddress address() throws IOException {
        try {
            return new InetSocketAddress(host, port);
        } catch (final IllegalArgumentException tooHigh) {
            throw new IOException(tooHigh.getMessage(), tooHigh);
        }
    }
}
