package io.berth.link;

import io.berth.tls.ClusterTls;
import io.berth.tls.IssuedCertificate;
import io.berth.tls.ServerRole;
import io.berth.tls.TlsClient;
import io.berth.tls.TlsMismatch;
import io.berth.tls.WorkerNames;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;

/** What one end of a link shows and demands. Its methods run on the thread of the handshakes. */
public interface LinkTls {
    SSLEngine newEngine() throws IOException;

    /** Checks a server's certificate beyond its CA and its role. */
    default void check(final X509Certificate server) throws IOException {}

    /** A client or worker, which logs in inside the link. */
    static LinkTls toNode(final ClusterTls cluster) {
        return () -> engine(cluster.client(ServerRole.NODE).context(), true);
    }

    /** A node that opens a link to another. */
    static LinkTls betweenNodes(final Supplier<IssuedCertificate> own) {
        return () -> engine(own.get().nodeContext(), true);
    }

    /** A node that accepts links from nodes and from peers without a certificate. */
    static LinkTls ofNode(final Supplier<IssuedCertificate> own) {
        return () -> {
            final SSLEngine engine = engine(own.get().nodeContext(), false);
            engine.setWantClientAuth(true);
            return engine;
        };
    }

    /** A client that sends payloads to the worker with this name. */
    static LinkTls toWorker(final ClusterTls cluster, final String name) {
        return new LinkTls() {
            @Override
            public SSLEngine newEngine() throws IOException {
                return engine(cluster.client(ServerRole.WORKER).context(), true);
            }

            @Override
            public void check(final X509Certificate server) throws IOException {
                if (!WorkerNames.isOf(server, name)) {
                    throw TlsMismatch.of("its certificate is not that of the worker " + name);
                }
            }
        };
    }

    /** A worker, whose callers prove their rights with placements. {@code own} may supply null. */
    static LinkTls ofWorker(final Supplier<IssuedCertificate> own) {
        return () -> {
            final IssuedCertificate certificate = own.get();
            if (certificate == null) {
                throw new IOException("this worker has no certificate yet");
            }
            return engine(certificate.context(), false);
        };
    }

    /**
     * An engine without a peer's name resumes no session, so every handshake checks certificates.
     */
    private static SSLEngine engine(final SSLContext context, final boolean isClient) {
        final SSLEngine engine = context.createSSLEngine();
        engine.setUseClientMode(isClient);
        engine.setEnabledProtocols(new String[] {TlsClient.PROTOCOL});
        engine.setEnabledCipherSuites(
                new String[] {"TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384"});
        return engine;
    }
}
