package io.berth.proof.servers;

import io.berth.client.warmup.BlockingHttp;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;

/**
 * Sends requests to one proxy on loopback. The JDK's client cannot set a route's host, and would
 * take CPU time from the proxies. Thread-safe.
 */
final class RouteCaller implements AutoCloseable {
    private static final int LIMIT_MS = 60_000;

    /**
     * A proxy closes a connection that stays idle much longer, which would fail its next request.
     */
    private static final long KEPT_NS = TimeUnit.SECONDS.toNanos(20);

    private record Kept(BlockingHttp http, long sinceNs) {}

    private final int port;
    private final Deque<Kept> idle = new ConcurrentLinkedDeque<>();

    /** Why the latest request that has failed did so, or null. */
    volatile String failure;

    RouteCaller(final int port) {
        this.port = port;
    }

    /** Sends a request that takes this long, and returns the response, or null if it has failed. */
    String call(final int ms) {
        return post(ServersBench.HOST, "", Integer.toString(ms));
    }

    /** Like {@link #call}, with further header lines and any body. */
    String post(final String host, final String headers, final String body) {
        BlockingHttp http = takeIdle();
        try {
            http = http == null ? connect() : http;
            http.send(
                    "POST / HTTP/1.1\r\nHost: "
                            + host
                            + "\r\n"
                            + headers
                            + "Content-Length: "
                            + body.length()
                            + "\r\n\r\n"
                            + body);
            final String response = http.receive();
            idle.push(new Kept(http, System.nanoTime()));
            return response;
        } catch (final IOException | NumberFormatException failed) {
            // Of a response, keep only the status and the cause that Berth gives.
            failure =
                    String.valueOf(failed.getMessage())
                            .replaceFirst(
                                    "^HTTP/1.1 (\\d+)(?:.*Cause: ([\\w()]+))?.*", "status $1 $2")
                            .strip();
            CloseHelper.quietClose(http);
            return null;
        }
    }

    private BlockingHttp takeIdle() {
        for (Kept kept = idle.poll(); kept != null; kept = idle.poll()) {
            if (System.nanoTime() - kept.sinceNs < KEPT_NS) {
                return kept.http;
            }
            CloseHelper.quietClose(kept.http);
        }
        return null;
    }

    private BlockingHttp connect() throws IOException {
        final Socket socket = new Socket(Proxy.NO_PROXY);
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        socket.setSoTimeout(LIMIT_MS);
        return new BlockingHttp(socket);
    }

    @Override
    public void close() {
        idle.forEach(kept -> CloseHelper.quietClose(kept.http));
        idle.clear();
    }
}
