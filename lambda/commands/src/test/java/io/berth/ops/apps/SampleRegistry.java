package io.berth.ops.apps;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Serves the packages of the {@link SampleProject}s. It acts as the tools' proxy, so the URLs in
 * lock files stay valid on any port, and no request leaves the machine.
 */
final class SampleRegistry implements AutoCloseable {
    private static final String NPM = "http://registry.test/npm/";
    private static final Page MISSING = new Page("", "application/json", "{}");

    private final Map<String, Page> pages = new HashMap<>();
    private final HttpServer server;

    record Page(String url, String type, String body) {}

    SampleRegistry() throws IOException {
        SampleProject.read("registry", Page.class).forEach(page -> pages.put(page.url(), page));
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::respond);
        server.start();
    }

    private void respond(final HttpExchange exchange) throws IOException {
        try (exchange) {
            final URI uri = exchange.getRequestURI();
            final Page page =
                    pages.getOrDefault("http://" + uri.getHost() + uri.getPath(), MISSING);
            final byte[] body = SampleProject.bytesOf(page.body());
            final boolean isHead = exchange.getRequestMethod().equals("HEAD");
            exchange.getResponseHeaders().set("Content-Type", page.type());
            exchange.sendResponseHeaders(page == MISSING ? 404 : 200, isHead ? -1 : body.length);
            if (!isHead) {
                exchange.getResponseBody().write(body);
            }
        }
    }

    /** Returns the variables that make the tools use this registry and no other. */
    Map<String, String> variables() {
        final Map<String, String> variables = new HashMap<>();
        for (final String name :
                List.of("http_proxy", "https_proxy", "HTTP_PROXY", "HTTPS_PROXY")) {
            variables.put(name, "http://127.0.0.1:" + server.getAddress().getPort());
        }
        variables.put("npm_config_registry", NPM);
        variables.put("YARN_REGISTRY", NPM);
        variables.put("YARN_DISABLE_SELF_UPDATE_CHECK", "true");
        variables.put("PIP_CONFIG_FILE", "/dev/null");
        variables.put("PIP_INDEX_URL", "http://registry.test/simple");
        variables.put("PIP_TRUSTED_HOST", "registry.test private.test");
        return variables;
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
