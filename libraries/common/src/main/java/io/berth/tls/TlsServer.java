package io.berth.tls;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import io.berth.concurrent.BackgroundThread;
import io.berth.config.LocalUsers;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PushbackInputStream;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import javax.net.ssl.SSLSocket;
import org.agrona.CloseHelper;

/**
 * Serves a control port with TLS, on one thread for each connection. The JDK's HTTPS server cannot
 * share its port with clear text, and asks DNS for the name of each client. A local cluster uses
 * this server without TLS too, because the JDK's cannot check each connection's {@link LocalUsers
 * user}.
 */
public final class TlsServer implements AutoCloseable {
    /** The HTTP status with which a server that requires TLS refuses clear text. */
    public static final int UPGRADE_REQUIRED = 426;

    private static final int HANDSHAKE_RECORD = 22;
    private static final int BACKLOG = 256;
    private static final int SWEEP_MS = 1_000;
    private static final long RETRY_MS = 100;

    private final ServerSocket listener;
    private final boolean isRequired;
    private final Supplier<IssuedCertificate> certificate;
    private final HttpHandler handler;
    private final Executor threads;
    private final Set<TimedSocket> connections = ConcurrentHashMap.newKeySet();
    private final BackgroundThread acceptor =
            new BackgroundThread("berth-control-accept", SWEEP_MS, this::accept);

    /**
     * Starts the server.
     *
     * @param certificate supplies null while there is none, and TLS is then refused.
     * @param threads limits the connections: one that it rejects is closed.
     */
    public TlsServer(
            final InetSocketAddress address,
            final boolean isRequired,
            final Supplier<IssuedCertificate> certificate,
            final HttpHandler handler,
            final Executor threads)
            throws IOException {
        this.isRequired = isRequired;
        this.certificate = certificate;
        this.handler = handler;
        this.threads = threads;
        listener = new ServerSocket();
        try {
            listener.bind(address, BACKLOG);
            listener.setSoTimeout(SWEEP_MS);
        } catch (final IOException ex) {
            listener.close();
            throw ex;
        }
        acceptor.start();
    }

    public int port() {
        return listener.getLocalPort();
    }

    /** Whether a request arrived over TLS. */
    public static boolean isEncrypted(final HttpExchange exchange) {
        return exchange instanceof SocketExchange own && own.shown() != null;
    }

    /** Returns a {@link Nonces nonce} for the sender of a request to sign. */
    public static byte[] newNonce(final HttpExchange exchange) {
        return Nonces.generate(
                exchange instanceof SocketExchange own && own.shown() != null
                        ? ClusterTls.fingerprint(own.shown().authority())
                        : null);
    }

    private void accept() {
        while (!listener.isClosed()) {
            try {
                start(new TimedSocket(listener.accept()));
            } catch (final SocketTimeoutException ignored) {
                // It is time to check the deadlines.
            } catch (final IOException closedOrShort) {
                acceptor.pause(RETRY_MS);
            }
            connections.forEach(TimedSocket::closeIfLate);
        }
        connections.forEach(TimedSocket::close);
    }

    private void start(final TimedSocket connection) {
        connections.add(connection);
        try {
            threads.execute(() -> serve(connection));
        } catch (final RejectedExecutionException | OutOfMemoryError noThread) {
            connections.remove(connection);
            connection.close();
        }
    }

    private void serve(final TimedSocket connection) {
        try (connection) {
            final Socket plain = connection.socket();
            plain.setTcpNoDelay(true);
            final PushbackInputStream start = new PushbackInputStream(plain.getInputStream());
            final int first = start.read();
            if (first >= 0 && !LocalUsers.OF_PROCESS.admits(plain)) {
                refuseStranger(plain);
            } else if (first == HANDSHAKE_RECORD && certificate.get() == null) {
                closeGently(plain);
            } else if (first == HANDSHAKE_RECORD) {
                final IssuedCertificate shown = certificate.get();
                final SSLSocket secure =
                        (SSLSocket)
                                shown.context()
                                        .getSocketFactory()
                                        .createSocket(
                                                plain,
                                                new ByteArrayInputStream(
                                                        new byte[] {HANDSHAKE_RECORD}),
                                                true);
                secure.setEnabledProtocols(new String[] {TlsClient.PROTOCOL});
                serveRequests(connection, secure.getInputStream(), secure.getOutputStream(), shown);
            } else if (first >= 0) {
                start.unread(first);
                serveRequests(connection, start, plain.getOutputStream(), null);
            }
        } catch (final IOException ignored) {
            // The client has left, is too slow or speaks another protocol.
        } finally {
            connections.remove(connection);
        }
    }

    /**
     * Closing with unread bytes would reset the connection, which a client takes for another fault.
     */
    private static void closeGently(final Socket plain) throws IOException {
        plain.shutdownOutput();
        plain.getInputStream().transferTo(OutputStream.nullOutputStream());
    }

    private static void refuseStranger(final Socket plain) throws IOException {
        final String reason = "error=" + LocalUsers.REFUSAL + '\n';
        plain.getOutputStream()
                .write(
                        "HTTP/1.1 403 Forbidden\r\nContent-Length: %s\r\nConnection: close\r\n\r\n%s"
                                .formatted(reason.length(), reason)
                                .getBytes(UTF_8));
        closeGently(plain);
    }

    /** {@code shown} is null for clear text. */
    private void serveRequests(
            final TimedSocket connection,
            final InputStream from,
            final OutputStream to,
            final IssuedCertificate shown)
            throws IOException {
        final boolean isEncrypted = shown != null;
        final InputStream in = new BufferedInputStream(from);
        final OutputStream out = new BufferedOutputStream(connection.guard(to));
        final HttpHandler chosen = isEncrypted || !isRequired ? handler : TlsServer::refuse;
        SocketExchange exchange;
        do {
            exchange = new SocketExchange(connection, in, out, shown);
            if (isEncrypted && shown != certificate.get()) {
                // Clients learn of rotations and revocations only in a new handshake.
                exchange.getResponseHeaders().set("Connection", "close");
            }
            chosen.handle(exchange);
        } while (exchange.finish() && connection.awaitRequest(in));
    }

    private static void refuse(final HttpExchange exchange) throws IOException {
        final byte[] reason =
                "error=it requires TLS: use Berth 0.4 or newer, and name the cluster's ca.crt in BERTH_CA\n"
                        .getBytes(UTF_8);
        // A client that is still sending would see a broken connection instead of the reason.
        exchange.getRequestBody().transferTo(OutputStream.nullOutputStream());
        exchange.sendResponseHeaders(UPGRADE_REQUIRED, reason.length);
        exchange.getResponseBody().write(reason);
    }

    @Override
    public void close() {
        CloseHelper.quietClose(listener);
        acceptor.close();
    }
}
