package io.berth.metrics;

import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;

/** Creates the HTTP servers of a process. The JDK reads their limits once, for all servers. */
public final class HttpServers {
    /** The connection limit per server. */
    public static final int MAX_CONNECTIONS = 256;

    static {
        // Without these timeouts, a silent peer would hold a thread forever.
        System.getProperties().putIfAbsent("sun.net.httpserver.maxReqTime", "10");
        System.getProperties().putIfAbsent("sun.net.httpserver.maxRspTime", "86400");
        System.getProperties().putIfAbsent("sun.net.httpserver.nodelay", "true");
        System.getProperties()
                .putIfAbsent("jdk.httpserver.maxConnections", Integer.toString(MAX_CONNECTIONS));
    }

    private static final Duration LONGEST_STALL = Duration.ofMinutes(2);

    private HttpServers() {}

    /** Returns a server that is bound to the address but not yet started. */
    public static HttpServer bind(final InetSocketAddress address) throws IOException {
        return HttpServer.create(address, 0);
    }

    /** Routes all requests to the handler. A response may take up to a day unless it stalls. */
    public static void serve(final HttpServer server, final HttpHandler handler) {
        server.createContext("/", handler).getFilters().add(new StallGuard(LONGEST_STALL));
    }
}
