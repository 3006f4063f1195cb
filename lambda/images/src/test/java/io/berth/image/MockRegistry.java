package io.berth.image;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.berth.storage.Sha256;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** Serves one image under every name on loopback, unless a fault answers first. */
final class MockRegistry implements AutoCloseable {
    final List<String> paths = new CopyOnWriteArrayList<>();
    final Set<String> logins = ConcurrentHashMap.newKeySet();
    volatile Fault fault = exchange -> false;
    volatile byte[] root;
    private final HttpServer server =
            HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final SampleImage image;

    interface Fault {
        /** Returns whether it has taken the request. */
        boolean take(HttpExchange exchange) throws IOException;
    }

    MockRegistry(final SampleImage image) throws IOException {
        this.image = image;
        server.createContext("/", this::serve);
        server.start();
    }

    private void serve(final HttpExchange exchange) throws IOException {
        final String path = exchange.getRequestURI().toString();
        paths.add(path);
        logins.add(loginOf(exchange));
        if (!fault.take(exchange)) {
            respond(
                    exchange,
                    200,
                    image.blobs.getOrDefault(
                            path.replaceFirst(".*:", ""), root == null ? image.manifest() : root));
        }
    }

    static String loginOf(final HttpExchange exchange) {
        return Objects.toString(exchange.getRequestHeaders().getFirst("Authorization"), "");
    }

    static boolean respond(final HttpExchange exchange, final int status, final byte[] body)
            throws IOException {
        try (exchange) {
            exchange.sendResponseHeaders(status, 0);
            exchange.getResponseBody().write(body);
            return true;
        }
    }

    static boolean challenge(final HttpExchange exchange, final String header) throws IOException {
        exchange.getResponseHeaders().add("WWW-Authenticate", header);
        return respond(exchange, 401, new byte[0]);
    }

    static boolean redirect(final HttpExchange exchange, final String location) throws IOException {
        exchange.getResponseHeaders().add("Location", location);
        return respond(exchange, 307, new byte[0]);
    }

    String host() {
        return "127.0.0.1:" + server.getAddress().getPort();
    }

    String url() {
        return "http://" + host();
    }

    long readsOf(final byte[] blob) {
        return paths.stream().filter(path -> path.endsWith(Sha256.of(blob))).count();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
