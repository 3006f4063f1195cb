package io.berth.testing;

import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;

/** Creates the HTTP servers with which tests play a peer. The JDK reads their options once. */
public final class HttpServers {

    static {
        System.getProperties().putIfAbsent("sun.net.httpserver.nodelay", "true");
    }

    private HttpServers() {}

    /** Returns a server that is bound to the address but not yet started. */
    public static HttpServer bind(final InetSocketAddress address) throws IOException {
        return HttpServer.create(address, 0);
    }

    /** Routes all requests to the handler. */
    public static void serve(final HttpServer server, final HttpHandler handler) {
        server.createContext("/", handler);
    }
}
