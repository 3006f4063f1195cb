package io.berth.control;

import com.sun.net.httpserver.HttpExchange;
import io.berth.port.PortServer;
import io.berth.schemas.protocol.KeyRole;
import io.berth.wire.Grant;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.function.Predicate;

/** An authenticated request to the control service. A route responds to it exactly once. */
public final class ControlRequest {
    private final HttpExchange exchange;
    private final Grant grant;

    ControlRequest(final HttpExchange exchange, final Grant grant) {
        this.exchange = exchange;
        this.grant = grant;
    }

    /** Returns the key's permissions, or null if the key is unknown and none is required. */
    public Grant grant() {
        return grant;
    }

    public void requireOperator() throws ControlException {
        require(known -> false, "an operator's key");
    }

    /** Throws unless the key belongs to an owner of the tenant or to an operator. */
    public void requireOwner(final String tenant) throws ControlException {
        require(
                known -> known.role() == KeyRole.OWNER && known.covers(tenant),
                "the key of an owner of tenant " + tenant);
    }

    /** Throws unless the key belongs to a caller or owner of the tenant, or to an operator. */
    public void requireCaller(final String tenant) throws ControlException {
        require(known -> known.covers(tenant), "the key of a caller of tenant " + tenant);
    }

    /** Throws unless the key belongs to this worker or to an operator. */
    public void requireWorker(final String name) throws ControlException {
        require(
                known -> known.role() == KeyRole.WORKER && known.name().equals(name),
                "the key of worker " + name);
    }

    private void require(final Predicate<Grant> suffices, final String key)
            throws ControlException {
        if (grant != null && !grant.mayDoEverything() && !suffices.test(grant)) {
            throw new ControlException(
                    ControlException.REFUSED,
                    "this needs " + key + ": pass its file with --key or BERTH_KEY");
        }
    }

    /**
     * Throws unless nobody else can read the response, because it uses TLS or stays on this host.
     */
    public void requirePrivate() throws ControlException {
        if (!PortServer.isEncrypted(exchange)
                && !exchange.getRemoteAddress().getAddress().isLoopbackAddress()) {
            throw new ControlException(
                    ControlException.REFUSED,
                    "this needs TLS between the hosts: turn it on as docs/operate/encryption.md describes");
        }
    }

    /** Returns a query parameter, or an empty string if it is absent. */
    public String parameter(final String name) {
        final String query = exchange.getRequestURI().getRawQuery();
        for (final String pair : (query == null ? "" : query).split("&")) {
            if (pair.startsWith(name + '=')) {
                return URLDecoder.decode(pair.substring(name.length() + 1), StandardCharsets.UTF_8);
            }
        }
        return "";
    }

    public long number(final String name) throws IOException {
        return Fields.parse(parameter(name));
    }

    /** Returns the whole query string, for the routes that take one unnamed argument. */
    public String query() {
        return exchange.getRequestURI().getQuery();
    }

    /** Returns the IP address that the request came from. */
    public String remoteHost() {
        return exchange.getRemoteAddress().getAddress().getHostAddress();
    }

    /** Reads the body, which is empty if absent. Call only once, within 10 s of the request. */
    public byte[] body() throws IOException {
        return body(ControlGate.MAX_BODY_BYTES);
    }

    /** Like {@link #body()}, with another size limit. */
    public byte[] body(final int maxBytes) throws IOException {
        return ControlGate.body(exchange, maxBytes);
    }

    /**
     * Returns the body without comparing it to its digest. The route must verify it by other means,
     * because the request's signature says nothing about it.
     */
    public InputStream unverifiedBody() {
        return exchange.getRequestBody();
    }

    public void answer(final Fields fields) throws IOException {
        answer(fields.toBytes());
    }

    public void answer(final byte[] bytes) throws IOException {
        send(exchange, HttpURLConnection.HTTP_OK, "text/plain", bytes);
    }

    /** Responds with a record as JSON. */
    public void answerJson(final Object value) throws IOException {
        send(exchange, HttpURLConnection.HTTP_OK, "application/json", ControlJson.write(value));
    }

    /** Starts a chunked response, which ends when the route returns. */
    public OutputStream stream() throws IOException {
        exchange.sendResponseHeaders(HttpURLConnection.HTTP_OK, 0);
        return exchange.getResponseBody();
    }

    static void refuse(final HttpExchange exchange, final int status, final String reason)
            throws IOException {
        send(exchange, status, "text/plain", new Fields().with("error", reason).toBytes());
    }

    private static void send(
            final HttpExchange exchange, final int status, final String type, final byte[] bytes)
            throws IOException {
        if ("HEAD".equals(exchange.getRequestMethod())) {
            exchange.sendResponseHeaders(status, -1);
            return;
        }
        // Drain the request, or a client that is still sending would see a broken connection.
        exchange.getRequestBody().transferTo(OutputStream.nullOutputStream());
        exchange.getResponseHeaders().set("Content-Type", type);
        exchange.sendResponseHeaders(status, bytes.length);
        try (OutputStream out = exchange.getResponseBody()) {
            out.write(bytes);
        }
    }
}
