package io.berth.system.lambda;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * An HTTP server on loopback that works on one request at a time, like a model server. A request's
 * body is its duration in milliseconds, and the response is the server's port. It records how many
 * requests it has had at once, including health checks.
 */
final class SlotServer implements AutoCloseable {
    static {
        System.getProperties().putIfAbsent("sun.net.httpserver.nodelay", "true");
    }

    private final HttpServer server;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Semaphore slot = new Semaphore(1, true);
    private final AtomicInteger open = new AtomicInteger();
    private final AtomicInteger mostOpen = new AtomicInteger();

    /** {@code port} is 0 for a free one. */
    SlotServer(final int port) {
        try {
            server =
                    HttpServer.create(
                            new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
        } catch (final IOException failure) {
            throw new UncheckedIOException(failure);
        }
        server.createContext("/", this::work);
        server.setExecutor(threads);
        server.start();
    }

    /** Serves the paths with this prefix in another way. */
    SlotServer route(final String prefix, final HttpHandler handler) {
        server.createContext(prefix, handler);
        return this;
    }

    private void work(final HttpExchange exchange) throws IOException {
        final int atOnce = open.incrementAndGet();
        mostOpen.accumulateAndGet(atOnce, Math::max);
        final String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
        slot.acquireUninterruptibly();
        final long endNs =
                System.nanoTime()
                        + TimeUnit.MILLISECONDS.toNanos(body.isEmpty() ? 0 : Long.parseLong(body));
        while (endNs - System.nanoTime() > 0 && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(endNs - System.nanoTime());
        }
        slot.release();
        open.decrementAndGet();
        respond(exchange, 200, Integer.toString(port()));
    }

    static void respond(final HttpExchange exchange, final int status, final String body)
            throws IOException {
        final byte[] bytes = body.getBytes(UTF_8);
        try (exchange) {
            exchange.sendResponseHeaders(status, bytes.length == 0 ? -1 : bytes.length);
            exchange.getResponseBody().write(bytes);
        }
    }

    int port() {
        return server.getAddress().getPort();
    }

    String url() {
        return "http://127.0.0.1:" + port();
    }

    /** Returns how many requests it has now. */
    int open() {
        return open.get();
    }

    /** Returns the most requests that it has had at once. */
    int mostOpen() {
        return mostOpen.get();
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
