package io.berth.registry.acme;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.berth.authority.Issuer;
import io.berth.authority.MasterKey;
import io.berth.json.Json;
import io.berth.tls.CertificateMarks;
import io.berth.tls.PemFile;
import io.berth.tls.ServerRole;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.bouncycastle.pkcs.jcajce.JcaPKCS10CertificationRequest;

/** An ACME server on loopback with one order at a time. It checks no signature. */
final class FakeAcmeServer implements AutoCloseable {
    static final String HOST = "shop.example";

    /** The payloads of the requests that create an order. */
    final List<JsonNode> orders = new CopyOnWriteArrayList<>();

    /** The certificates in base64url. */
    final List<String> revoked = new CopyOnWriteArrayList<>();

    volatile String macAlgorithm;

    /** What a challenge becomes when it is triggered, and an order when it is finalized. */
    volatile String validation = "valid";

    volatile String issuance = "valid";

    /** Requests for this path get {@link #problem}. */
    volatile String failingPath = "";

    volatile String problem = "serverInternal";
    volatile Duration retryAfter = Duration.ofHours(1);

    /** The start of the window for renewals, or null if the server has no such information. */
    volatile Instant window;

    private final MasterKey authority = MasterKey.generate();
    private final HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    private boolean isTriggered;
    private X509Certificate issued;

    FakeAcmeServer() throws IOException {
        server.createContext("/", this::serve);
        server.start();
    }

    String url(final String path) {
        return "http://127.0.0.1:" + server.getAddress().getPort() + '/' + path;
    }

    private static JsonNode decode(final JsonNode text) throws IOException {
        return Json.MAPPER.readTree(Base64.getUrlDecoder().decode(text.asText()));
    }

    private void serve(final HttpExchange exchange) throws IOException {
        try (exchange) {
            final String path = exchange.getRequestURI().getPath().split("/")[1];
            final JsonNode payload =
                    decode(Json.MAPPER.readTree(exchange.getRequestBody()).path("payload"));
            if (path.equals("new")) {
                orders.add(payload);
            }
            exchange.getResponseHeaders().add("Replay-Nonce", "nonce");
            exchange.getResponseHeaders().add("Retry-After", Long.toString(retryAfter.toSeconds()));
            exchange.getResponseHeaders().add("Location", url(path.equals("new") ? "order" : path));
            if (path.equals(failingPath)) {
                respond(
                        exchange,
                        400,
                        "problem+json",
                        Json.object()
                                .put("type", "urn:ietf:params:acme:error:" + problem)
                                .put("detail", problem));
            } else if (path.equals("nonce")) {
                exchange.sendResponseHeaders(204, -1);
            } else if (path.equals("certificate")) {
                respond(
                        exchange,
                        200,
                        "pem-certificate-chain",
                        PemFile.format(authority.chainOf(issued)));
            } else {
                apply(path, payload);
                respond(exchange, 200, "json", resource(path));
            }
        } catch (final GeneralSecurityException ex) {
            throw new IOException(ex);
        }
    }

    private void apply(final String path, final JsonNode payload)
            throws IOException, GeneralSecurityException {
        if (path.equals("account") && payload.has("externalAccountBinding")) {
            macAlgorithm =
                    decode(payload.at("/externalAccountBinding/protected")).path("alg").asText();
        } else if (path.equals("new")) {
            isTriggered = false;
            issued = null;
        } else if (path.equals("challenge")) {
            isTriggered |= payload.isObject();
        } else if (path.equals("finalize")) {
            issued =
                    Issuer.issue(
                            authority,
                            ServerRole.FRONT_END,
                            new JcaPKCS10CertificationRequest(
                                            Base64.getUrlDecoder()
                                                    .decode(payload.path("csr").asText()))
                                    .getPublicKey(),
                            List.of(HOST),
                            CertificateMarks.NONE,
                            Duration.ofDays(90));
        } else if (path.equals("revoke")) {
            revoked.add(payload.path("certificate").asText());
        }
    }

    private ObjectNode resource(final String path) {
        final ObjectNode body = Json.object();
        final String challenge = isTriggered ? validation : "pending";
        final String authorization = challenge.equals("processing") ? "pending" : challenge;
        switch (path) {
            case "directory" -> {
                body.put("newNonce", url("nonce"))
                        .put("newAccount", url("account"))
                        .put("newOrder", url("new"))
                        .put("revokeCert", url("revoke"));
                if (window != null) {
                    body.put("renewalInfo", url("renewal"));
                }
            }
            case "new", "order", "finalize" -> {
                body.put(
                                "status",
                                issued != null
                                        ? issuance
                                        : authorization.equals("valid") ? "ready" : authorization)
                        .put("finalize", url("finalize"))
                        .put("certificate", url("certificate"));
                body.putArray("identifiers").addObject().put("type", "dns").put("value", HOST);
                body.putArray("authorizations").add(url("authorization"));
            }
            case "authorization" ->
                    body.put("status", authorization)
                            .putArray("challenges")
                            .add(resource("challenge"));
            case "challenge" ->
                    body.put("type", "http-01")
                            .put("url", url("challenge"))
                            .put("token", "token")
                            .put("status", challenge);
            case "renewal" ->
                    body.putObject("suggestedWindow")
                            .put("start", window.toString())
                            .put("end", window.plusSeconds(3_600).toString());
            default -> body.put("status", "valid");
        }
        return body;
    }

    private static void respond(
            final HttpExchange exchange, final int status, final String type, final Object body)
            throws IOException {
        final byte[] bytes = body.toString().getBytes(UTF_8);
        exchange.getResponseHeaders().add("Content-Type", "application/" + type);
        // Delayed acknowledgements would slow down each further request of a connection.
        exchange.getResponseHeaders().add("Connection", "close");
        exchange.sendResponseHeaders(status, bytes.length);
        exchange.getResponseBody().write(bytes);
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
