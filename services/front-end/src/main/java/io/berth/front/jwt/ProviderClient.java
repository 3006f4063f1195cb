package io.berth.front.jwt;

import com.fasterxml.jackson.databind.JsonNode;
import com.nimbusds.jose.jwk.JWK;
import io.berth.errors.Errors;
import io.berth.json.Json;
import io.berth.routes.Issuers;
import io.berth.tls.ExtraAuthorities;
import io.berth.tls.SecureUrls;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.text.ParseException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import javax.net.ssl.SSLHandshakeException;

/**
 * Fetches an issuer's discovery document and then its keys. It follows no redirect, so it contacts
 * only the hosts that the operator has named. Blocking and thread-safe.
 */
final class ProviderClient {
    static final Duration TIME_LIMIT = Duration.ofSeconds(5);
    static final int MAX_BYTES = 512 << 10;

    private final JwtSettings settings;
    private final Duration timeLimit;
    private final HttpClient http;

    /** {@code timeLimit} applies to each of the two documents, up to its last byte. */
    ProviderClient(final JwtSettings settings, final Duration timeLimit) {
        this.settings = settings;
        this.timeLimit = timeLimit;
        http =
                HttpClient.newBuilder()
                        .version(HttpClient.Version.HTTP_1_1)
                        .followRedirects(HttpClient.Redirect.NEVER)
                        .connectTimeout(timeLimit)
                        .sslContext(ExtraAuthorities.trusting(settings.authorities()))
                        .build();
    }

    /** Returns the issuer's keys, or throws with a reason for the operator. */
    List<JWK> keysOf(final String issuer, final Consumer<String> onUnreadableKey)
            throws IOException {
        final URI location = locationOfKeys(issuer);
        final JsonNode published = get(location).path("keys");
        if (!published.isArray()) {
            throw new IOException(location + " did not return a set of keys");
        }
        final List<JWK> keys = new ArrayList<>();
        for (final JsonNode key : published) {
            try {
                keys.add(JWK.parse(key.toString()));
            } catch (final ParseException | RuntimeException problem) {
                // A key of a newer type must not make the others unusable.
                onUnreadableKey.accept(
                        "kid " + key.path("kid").asText() + ", " + Errors.reason(problem));
            }
        }
        return keys;
    }

    private URI locationOfKeys(final String issuer) throws IOException {
        final URI discovery = URI.create(issuer + Issuers.DISCOVERY_PATH);
        final JsonNode document = get(discovery);
        final String named = document.path("issuer").asText("");
        if (!Issuers.isNamedBy(issuer, named)) {
            throw new IOException(
                    named.isEmpty()
                            ? discovery + " did not return a discovery document"
                            : "its discovery document names another issuer, " + named);
        }
        final URI location = SecureUrls.parse(document.path("jwks_uri").asText(""));
        if (location == null) {
            throw new IOException("its discovery document has no jwks_uri that uses https");
        }
        final String origin = SecureUrls.originOf(location);
        if (!origin.equals(SecureUrls.originOf(discovery))
                && !settings.keyOrigins().contains(origin)) {
            throw new IOException(
                    "they are at %s; if you trust that host, add it to %s"
                            .formatted(origin, JwtSettings.KEY_ORIGINS));
        }
        return location;
    }

    private JsonNode get(final URI url) throws IOException {
        final Body body = new Body();
        final CompletableFuture<HttpResponse<Void>> exchange =
                http.sendAsync(
                        HttpRequest.newBuilder(url).header("Accept", "application/json").build(),
                        HttpResponse.BodyHandlers.ofByteArrayConsumer(body));
        try {
            CompletableFuture.anyOf(exchange, body.overflow)
                    .get(timeLimit.toMillis(), TimeUnit.MILLISECONDS);
            if (body.overflow.isDone()) {
                throw new IOException(url + " returned more than " + (MAX_BYTES >> 10) + " KiB");
            }
            final int status = exchange.get().statusCode();
            if (status != 200) {
                throw new IOException(
                        url
                                + " returned status "
                                + status
                                + (status / 100 == 3 ? ", and redirects are not followed" : ""));
            }
            return Json.objectOf(body.bytes.toByteArray());
        } catch (final TimeoutException ex) {
            throw new IOException(url + " did not respond in time", ex);
        } catch (final ExecutionException ex) {
            throw new IOException(url + ": " + describe(ex.getCause()), ex);
        } catch (final InterruptedException ex) {
            Thread.currentThread().interrupt();
            throw new IOException("the front end is stopping", ex);
        } finally {
            exchange.cancel(true);
        }
    }

    private static String describe(final Throwable failure) {
        if (failure instanceof SSLHandshakeException) {
            return "TLS failed, and a private CA must be in %s (%s)"
                    .formatted(JwtSettings.CA, Errors.reason(failure));
        }
        return failure instanceof ConnectException
                ? "the host is unknown or refuses the connection"
                : Errors.reason(failure);
    }

    /** Collects a response up to the size limit. */
    private static final class Body implements Consumer<Optional<byte[]>> {
        private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        private final CompletableFuture<Void> overflow = new CompletableFuture<>();

        @Override
        public void accept(final Optional<byte[]> part) {
            final byte[] next = part.orElse(new byte[0]);
            if (bytes.size() + next.length > MAX_BYTES) {
                overflow.complete(null);
            } else {
                bytes.writeBytes(next);
            }
        }
    }
}
