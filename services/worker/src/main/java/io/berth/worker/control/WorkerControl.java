package io.berth.worker.control;

import com.sun.net.httpserver.HttpExchange;
import io.berth.control.WorkerControlClient;
import io.berth.errors.Errors;
import io.berth.port.PortServer;
import io.berth.tls.IssuedCertificate;
import io.berth.wire.NodeProof;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.agrona.CloseHelper;

/** Serves the nodes' queries over HTTP. GET returns a challenge, and POST queries a route. */
public final class WorkerControl implements AutoCloseable {
    private final NodeGate gate;
    private final Map<String, WorkerRoute> routes;
    private final ControlTls tls;
    private PortServer server;

    private WorkerControl(
            final LongFunction<byte[]> keys,
            final Map<String, WorkerRoute> routes,
            final ControlTls tls) {
        gate = new NodeGate(keys);
        this.routes = Map.copyOf(routes);
        this.tls = tls;
    }

    /**
     * Starts the service. If the port cannot be bound, the worker runs without the service.
     *
     * @param keys returns the placement-signing key for an ID, or null; called from any thread.
     * @param routes the routes by URL path.
     * @param tls is null without TLS, and is closed with this service.
     */
    public WorkerControl(
            final InetSocketAddress address,
            final LongFunction<byte[]> keys,
            final Map<String, WorkerRoute> routes,
            final ControlTls tls,
            final Consumer<String> log) {
        this(keys, routes, tls);
        try {
            listen(address);
        } catch (final IOException problem) {
            log.accept(
                    "warning: TCP port %s:%s can't be bound (%s): nodes can't query this worker, for example for 'berth logs'"
                            .formatted(
                                    address.getHostString(),
                                    address.getPort(),
                                    problem.getMessage()));
        }
    }

    /** Like the constructor, but throws if the port cannot be bound. */
    public static WorkerControl open(
            final InetSocketAddress address,
            final LongFunction<byte[]> keys,
            final Map<String, WorkerRoute> routes,
            final ControlTls tls)
            throws IOException {
        final WorkerControl control = new WorkerControl(keys, routes, tls);
        try {
            control.listen(address);
            return control;
        } catch (final IOException problem) {
            control.close();
            throw problem;
        }
    }

    private void listen(final InetSocketAddress address) throws IOException {
        server =
                new PortServer(
                        address,
                        tls != null && tls.isRequired(),
                        () -> tls == null ? null : tls.awaitCertificate(),
                        this::serve);
    }

    /** Returns the certificate, which also serves for links, or null if there is none. */
    public IssuedCertificate certificate() {
        return tls == null ? null : tls.certificate();
    }

    /** Returns whether the nodes can use the port, which with TLS takes a certificate. */
    public boolean isReady() {
        return tls == null || tls.certificate() != null;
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
            refuse(exchange, HttpURLConnection.HTTP_NOT_FOUND, WorkerControlClient.UNKNOWN_ROUTE);
        } else {
            final CompletableFuture<byte[]> answer = ask(routes.get(path), question);
            PortServer.defer(exchange, answer, same -> respond(same, answer));
        }
    }

    private synchronized CompletableFuture<byte[]> ask(
            final WorkerRoute route, final byte[] question) {
        try {
            return route.answer(question);
        } catch (final RuntimeException problem) {
            return CompletableFuture.failedFuture(problem);
        }
    }

    private static void respond(final HttpExchange exchange, final CompletableFuture<byte[]> ended)
            throws IOException {
        final byte[] answer;
        try {
            answer = ended.join();
        } catch (final CompletionException | CancellationException problem) {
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
        CloseHelper.quietCloseAll(server, tls);
    }
}
