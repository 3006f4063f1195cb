package io.berth.metrics;

import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;

/** Makes the HTTP servers of a process. The JDK reads their bounds once, for all of them. */
public final class HttpServers {
    /** Of one server. */
    public static final int MAX_CONNECTIONS = 256;

    static {
        // Without these a peer that says nothing would hold its thread for ever.
        System.getProperties().putIfAbsent("sun.net.httpserver.maxReqTime", "10");
        System.getProperties().putIfAbsent("sun.net.httpserver.maxRspTime", "86400");
        System.getProperties().putIfAbsent("sun.net.httpserver.nodelay", "true");
        System.getProperties()
                .putIfAbsent("jdk.httpserver.maxConnections", Integer.toString(MAX_CONNECTIONS));
    }

    private static final Duration LONGEST_STALL = Duration.ofMinutes(2);

    private HttpServers() {}

    /** One that listens and is not started yet. */
    public static HttpServer bind(final InetSocketAddress address) throws IOException {
        return HttpServer.create(address, 0);
    }

    /** Has a server pass all requests to this handler. A response may take a day while it flows. */
    public static void serve(final HttpServer server, final HttpHandler handler) {
        server.createContext("/", handler).getFilters().add(new StallGuard(LONGEST_STALL));
    }
}
