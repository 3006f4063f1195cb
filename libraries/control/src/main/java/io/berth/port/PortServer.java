package io.berth.port;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import io.berth.concurrent.BackgroundThread;
import io.berth.config.LocalUsers;
import io.berth.tls.ClusterTls;
import io.berth.tls.IssuedCertificate;
import io.berth.tls.Nonces;
import io.berth.tls.TlsClient;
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
import java.nio.channels.ServerSocketChannel;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.net.ssl.SSLSocket;
import org.agrona.CloseHelper;

/**
 * Serves a control or metrics port, with and without TLS, on one thread for each connection that
 * does not wait for a deferred response. The JDK's server cannot share a port between TLS and clear
 * text, asks DNS for the name of each TLS client, and cannot check a connection's {@link LocalUsers
 * user}.
 */
public final class PortServer implements AutoCloseable {
    /** The HTTP status with which a server that requires TLS refuses clear text. */
    public static final int UPGRADE_REQUIRED = 426;

    private static final int HANDSHAKE_RECORD = 22;
    private static final int BACKLOG = 1_024;
    private static final int MAX_CONNECTIONS = 2_048;
    private static final int MAX_THREADS = 256;
    private static final long IDLE_THREAD_S = 30;
    private static final int SWEEP_MS = 1_000;
    private static final long RETRY_MS = 100;

    private final ServerSocket listener;
    private final boolean isRequired;
    private final Supplier<IssuedCertificate> certificate;
    private final HttpHandler handler;
    private final ExecutorService threads =
            new ThreadPoolExecutor(
                    0,
                    MAX_THREADS,
                    IDLE_THREAD_S,
                    TimeUnit.SECONDS,
                    new SynchronousQueue<>(),
                    BackgroundThread.daemons("berth-control"));
    private final Set<TimedSocket> connections = ConcurrentHashMap.newKeySet();
    private final BackgroundThread acceptor =
            new BackgroundThread("berth-control-accept", SWEEP_MS, this::accept);

    /**
     * A connection's work up to its end, or up to a deferred response, for which it returns true.
     */
    private interface Turn {
        boolean run() throws IOException;
    }

    /**
     * Starts the server.
     *
     * @param certificate supplies null while there is none, and TLS is then refused.
     */
    public PortServer(
            final InetSocketAddress address,
            final boolean isRequired,
            final Supplier<IssuedCertificate> certificate,
            final HttpHandler handler)
            throws IOException {
        this.isRequired = isRequired;
        this.certificate = certificate;
        this.handler = handler;

        listener = ServerSocketChannel.open().socket();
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

    /**
     * Lets a handler return without a response, so that no thread waits for it. {@code responder}
     * runs once {@code awaited} has ended in any way. That is cancelled soon after the client
     * leaves.
     */
    public static void defer(
            final HttpExchange exchange,
            final CompletableFuture<?> awaited,
            final HttpHandler responder)
            throws IOException {
        if (awaited.isDone()) {
            responder.handle(exchange);
        } else {
            ((SocketExchange) exchange).defer(awaited, responder);
        }
    }

    private void accept() {
        long sweptNs = System.nanoTime();
        while (!listener.isClosed()) {
            try {
                start(new TimedSocket(listener.accept()));
            } catch (final SocketTimeoutException ignored) {
                // It is time to check the deadlines.
            } catch (final IOException | OutOfMemoryError closedOrShort) {
                acceptor.pause(RETRY_MS); // a function may have exhausted memory or descriptors
            }
            if (System.nanoTime() - sweptNs >= TimeUnit.MILLISECONDS.toNanos(SWEEP_MS) / 2) {
                sweptNs = System.nanoTime();
                connections.forEach(TimedSocket::closeIfLateOrLeft);
            }
        }
        connections.forEach(TimedSocket::close);
    }

    private void start(final TimedSocket connection) {
        connections.add(connection);
        if (connections.size() > MAX_CONNECTIONS) {
            end(connection);
        } else {
            execute(connection, () -> open(connection));
        }
    }

    private void execute(final TimedSocket connection, final Turn turn) {
        try {
            threads.execute(() -> run(connection, turn));
        } catch (final RejectedExecutionException | OutOfMemoryError noThread) {
            end(connection);
        }
    }

    private void run(final TimedSocket connection, final Turn turn) {
        boolean isDeferred = false;
        try {
            isDeferred = turn.run();
        } catch (final IOException ignored) {
            // The client has left, is too slow or speaks another protocol.
        } finally {
            if (!isDeferred) {
                end(connection);
            }
        }
    }

    private void end(final TimedSocket connection) {
        connections.remove(connection);
        connection.close();
    }

    private boolean open(final TimedSocket connection) throws IOException {
        final Socket plain = connection.socket();
        plain.setTcpNoDelay(true);
        plain.setKeepAlive(true);
        final PushbackInputStream start = new PushbackInputStream(plain.getInputStream());
        final int first = start.read();
        if (first < 0) {
            return false;
        }
        if (!LocalUsers.OF_PROCESS.admits(plain)) {
            refuseStranger(plain);
            return false;
        }
        if (first != HANDSHAKE_RECORD) {
            start.unread(first);
            return serve(connection, start, plain.getOutputStream(), null);
        }
        final IssuedCertificate shown = certificate.get();
        if (shown == null) {
            closeGently(plain);
            return false;
        }
        final SSLSocket secure =
                (SSLSocket)
                        shown.context()
                                .getSocketFactory()
                                .createSocket(
                                        plain,
                                        new ByteArrayInputStream(new byte[] {HANDSHAKE_RECORD}),
                                        true);
        secure.setEnabledProtocols(new String[] {TlsClient.PROTOCOL});
        return serve(connection, secure.getInputStream(), secure.getOutputStream(), shown);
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
    private boolean serve(
            final TimedSocket connection,
            final InputStream from,
            final OutputStream to,
            final IssuedCertificate shown)
            throws IOException {
        final SocketExchange first =
                new SocketExchange(
                        connection,
                        new BufferedInputStream(from),
                        new BufferedOutputStream(connection.guard(to)),
                        shown);
        dispatch(first);
        return proceed(connection, first);
    }

    /** Serves the requests that follow one whose handler has returned. */
    private boolean proceed(final TimedSocket connection, final SocketExchange handled)
            throws IOException {
        SocketExchange exchange = handled;
        while (!exchange.isDeferred()) {
            exchange = exchange.next();
            if (exchange == null) {
                return false;
            }
            dispatch(exchange);
        }
        final SocketExchange deferred = exchange;
        final Turn rest =
                () -> {
                    deferred.resume();
                    return proceed(connection, deferred);
                };
        connection.awaited().whenComplete((result, failure) -> execute(connection, rest));
        return true;
    }

    private void dispatch(final SocketExchange exchange) throws IOException {
        if (exchange.shown() != null && exchange.shown() != certificate.get()) {
            // Clients learn of rotations and revocations only in a new handshake.
            exchange.getResponseHeaders().set("Connection", "close");
        }
        if (exchange.shown() == null && isRequired) {
            refuse(exchange);
        } else {
            handler.handle(exchange);
        }
    }

    private static void refuse(final HttpExchange exchange) throws IOException {
        final byte[] reason =
                "error=it requires TLS: name the cluster's ca.crt in BERTH_CA\n".getBytes(UTF_8);
        // A client that is still sending would see a broken connection instead of the reason.
        exchange.getRequestBody().transferTo(OutputStream.nullOutputStream());
        exchange.sendResponseHeaders(UPGRADE_REQUIRED, reason.length);
        exchange.getResponseBody().write(reason);
    }

    @Override
    public void close() {
        CloseHelper.quietClose(listener);
        acceptor.close();
        threads.shutdownNow();
    }
}
