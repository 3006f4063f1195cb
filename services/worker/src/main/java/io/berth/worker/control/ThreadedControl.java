package io.berth.worker.control;

import com.sun.net.httpserver.HttpExchange;
import io.berth.concurrent.BackgroundThread;
import io.berth.errors.Errors;
import io.berth.tls.IssuedCertificate;
import io.berth.tls.TlsServer;
import io.berth.tls.TlsSettings;
import io.berth.wire.NodeProof;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import org.agrona.CloseHelper;

/**
 * Serves the nodes' queries as {@link WorkerControl} does, but without Netty, on one thread for
 * each connection. Its routes must therefore respond promptly.
 */
public final class ThreadedControl implements AutoCloseable {
    private static final int MAX_CONNECTIONS = 256;
    private static final long IDLE_THREAD_S = 10;

    private final ThreadPoolExecutor threads =
            new ThreadPoolExecutor(
                    0,
                    MAX_CONNECTIONS,
                    IDLE_THREAD_S,
                    TimeUnit.SECONDS,
                    new SynchronousQueue<>(),
                    BackgroundThread.daemons("berth-control"));
    private final NodeGate gate;
    private final Map<String, WorkerRoute> routes;
    private final TlsServer server;

    /** Null without TLS. */
    private final WorkerCertificate certificate;

    /**
     * Starts the service.
     *
     * @param keys returns the placement-signing key for an ID, or null; called from any thread.
     * @param keeper is null without TLS, and is closed with this service.
     */
    public ThreadedControl(
            final InetSocketAddress address,
            final LongFunction<byte[]> keys,
            final Map<String, WorkerRoute> routes,
            final TlsSettings.Mode tls,
            final WorkerCertificate keeper)
            throws IOException {
        this.routes = Map.copyOf(routes);
        gate = new NodeGate(keys);

        certificate = keeper;
        try {
            server =
                    new TlsServer(
                            address,
                            tls == TlsSettings.Mode.REQUIRED,
                            () -> keeper == null ? null : keeper.current(),
                            this::serve,
                            threads);
        } catch (final IOException problem) {
            CloseHelper.quietClose(keeper);
            throw problem;
        }
    }

    /** Returns the certificate, which also serves for links, or null if there is none. */
    public IssuedCertificate certificate() {
        return certificate == null ? null : certificate.current();
    }

    /** Returns whether the nodes can use the port, which with TLS takes a certificate. */
    public boolean isReady() {
        return certificate == null || certificate.current() != null;
    }

    private void serve(final HttpExchange exchange) throws IOException {
        final byte[] question = exchange.getRequestBody().readNBytes(NodeGate.MAX_QUESTION_BYTES);
        final String path = exchange.getRequestURI().toString();
        if (exchange.getRequestMethod().equals("GET")) {
            exchange.getResponseHeaders().set(NodeProof.CHALLENGE, gate.challenge());
            exchange.sendResponseHeaders(HttpURLConnection.HTTP_OK, -1);
        } else if (!gate.admits(exchange.getRequestHeaders()::getFirst, path, question)) {
            refuse(exchange, HttpURLConnection.HTTP_FORBIDDEN, NodeGate.STRANGER);
        } else if (!routes.containsKey(path)) {
            refuse(
                    exchange,
                    HttpURLConnection.HTTP_NOT_FOUND,
                    "the worker library does not serve this request");
        } else {
            answer(exchange, routes.get(path), question);
        }
    }

    private static void answer(
            final HttpExchange exchange, final WorkerRoute route, final byte[] question)
            throws IOException {
        final byte[] answer;
        try {
            answer = route.answer(question).join();
        } catch (final RuntimeException problem) {
            refuse(
                    exchange,
                    HttpURLConnection.HTTP_CONFLICT,
                    String.valueOf(Errors.causeOf(problem).getMessage()));
            return;
        }
        exchange.sendResponseHeaders(
                HttpURLConnection.HTTP_OK, answer.length == 0 ? -1 : answer.length);
        exchange.getResponseBody().write(answer);
    }

    private static void refuse(final HttpExchange exchange, final int status, final String reason)
            throws IOException {
        exchange.getResponseHeaders()
                .set(NodeProof.REASON, URLEncoder.encode(reason, StandardCharsets.UTF_8));
        exchange.sendResponseHeaders(status, -1);
    }

    @Override
    public void close() {
        CloseHelper.quietCloseAll(server, certificate);
        threads.shutdown();
    }
}
