package io.berth.tls;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;

/** The client's side of TLS with the servers of one role in one cluster. Thread-safe. */
public final class TlsClient {
    /** The only version that control ports speak. */
    public static final String PROTOCOL = "TLSv1.3";

    private final Trust trust;
    private final ServerRole role;
    private final SSLContext context;
    private final SSLSocketFactory sockets = new Layering();

    TlsClient(final Trust trust, final ServerRole role) {
        this.trust = trust;
        this.role = role;
        try {
            context = SSLContext.getInstance(PROTOCOL);
            context.init(null, new TrustManager[] {new RoleTrust(trust, role)}, null);
        } catch (final GeneralSecurityException ex) {
            throw new IllegalStateException("this Java runtime has no " + PROTOCOL, ex);
        }
    }

    public SSLContext context() {
        return context;
    }

    /** Prepares a connection to an {@code https} URL. */
    public void secure(final HttpURLConnection http) {
        final HttpsURLConnection https = (HttpsURLConnection) http;
        https.setSSLSocketFactory(sockets);
        // The handshake has checked the role, which takes the place of a host name.
        https.setHostnameVerifier((host, session) -> true);
    }

    /**
     * Returns a {@link TlsMismatch} if that is why a request failed, and otherwise the same
     * failure.
     */
    public IOException explain(final IOException failure) {
        boolean isPlain = false;
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof CertificateException problem) {
                return TlsMismatch.ofCertificate(problem);
            }
            // Without TLS, a node responds to a handshake in HTTP, and a worker closes the
            // connection.
            isPlain |=
                    role == ServerRole.WORKER
                            ? cause instanceof SSLHandshakeException
                            : cause instanceof SSLException
                                    && String.valueOf(cause.getMessage())
                                            .contains("recognized SSL message");
        }
        if (!isPlain) {
            return failure;
        }
        final String remedy =
                role == ServerRole.WORKER
                        ? "see in its log why it has no certificate"
                        : trust.file() == null
                                ? "check the address"
                                : "stop using " + trust.file() + " for it";
        return TlsMismatch.ofPlainServer(
                "it does not offer TLS: set berth.tls there, or " + remedy);
    }

    /** Adds TLS to sockets that the JDK's HTTP client has connected within its timeout. */
    private final class Layering extends SSLSocketFactory {
        @Override
        public Socket createSocket(
                final Socket plain, final String host, final int port, final boolean autoClose)
                throws IOException {
            // Otherwise, closing would wait for a blocked write instead of ending it.
            plain.setSoLinger(true, 0);
            final SSLSocket socket =
                    (SSLSocket)
                            context.getSocketFactory().createSocket(plain, host, port, autoClose);
            final SSLParameters parameters = socket.getSSLParameters();
            parameters.setProtocols(new String[] {PROTOCOL});
            // A plain HTTP server would wait for the end of a line. This makes it refuse
            // immediately.
            parameters.setApplicationProtocols(new String[] {"http/1.1", "\r\n\r\n"});
            socket.setSSLParameters(parameters);
            return socket;
        }

        @Override
        public Socket createSocket(final String host, final int port) throws IOException {
            throw new SocketException("this factory only adds TLS to connected sockets");
        }

        @Override
        public Socket createSocket(
                final String host, final int port, final InetAddress local, final int localPort)
                throws IOException {
            return createSocket(host, port);
        }

        @Override
        public Socket createSocket(final InetAddress host, final int port) throws IOException {
            return createSocket(host.getHostAddress(), port);
        }

        @Override
        public Socket createSocket(
                final InetAddress host,
                final int port,
                final InetAddress local,
                final int localPort)
                throws IOException {
            return createSocket(host, port);
        }

        @Override
        public String[] getDefaultCipherSuites() {
            return context.getSocketFactory().getDefaultCipherSuites();
        }

        @Override
        public String[] getSupportedCipherSuites() {
            return context.getSocketFactory().getSupportedCipherSuites();
        }
    }
}
