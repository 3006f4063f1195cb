package io.berth.image;

import static java.time.format.DateTimeFormatter.RFC_1123_DATE_TIME;

import io.berth.errors.Errors;
import io.berth.tls.ExtraAuthorities;
import io.berth.tls.SecureUrls;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.security.cert.X509Certificate;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLException;

/**
 * Sends requests with time limits and retries, and follows no redirect. Blocking and thread-safe.
 */
final class RegistryHttp {
    /** The time for a response's headers, and for each 64 KiB of its body. */
    static final Duration PATIENCE = Duration.ofSeconds(30);

    private static final Set<Integer> TRANSIENT = Set.of(408, 429, 500, 502, 503, 504);
    private static final int ATTEMPTS = 5;

    /** The first pause before a retry is this fraction of the patience, and each one doubles. */
    private static final int PAUSES_PER_PATIENCE = 120;

    private final List<X509Certificate> authorities;
    private final String placeOfAuthorities;
    private final Duration patience;
    private HttpClient client;

    /** The server has answered a TLS handshake in plain text. */
    static final class WithoutTls extends IOException {
        WithoutTls(final String origin) {
            super(
                    origin
                            + " has no TLS: give it a certificate, or on loopback allow it with http://");
        }
    }

    RegistryHttp(
            final List<X509Certificate> authorities,
            final String placeOfAuthorities,
            final Duration patience) {
        this.authorities = authorities;
        this.placeOfAuthorities = placeOfAuthorities;
        this.patience = patience;
    }

    /** Most front ends never pull, and need neither the client's thread nor its certificates. */
    private synchronized HttpClient client() {
        if (client == null) {
            client =
                    HttpClient.newBuilder()
                            .version(HttpClient.Version.HTTP_1_1)
                            .followRedirects(HttpClient.Redirect.NEVER)
                            .connectTimeout(patience)
                            .sslContext(ExtraAuthorities.trusting(authorities))
                            .build();
        }
        return client;
    }

    /** The caller closes the body. Failures name only the origin, since a URL may be signed. */
    HttpResponse<InputStream> send(final HttpRequest.Builder builder) throws IOException {
        final HttpRequest request = builder.setHeader("User-Agent", "berth").build();
        for (int attempt = 1; ; attempt++) {
            final HttpResponse<InputStream> response = sendOnce(request);
            if (attempt == ATTEMPTS || !TRANSIENT.contains(response.statusCode())) {
                return response;
            }
            final long pauseMs =
                    Math.max(
                            requestedPauseMs(response),
                            (patience.toMillis() << (attempt - 1)) / PAUSES_PER_PATIENCE);
            if (pauseMs > patience.toMillis()) {
                return response;
            }
            response.body().close();
            try {
                Thread.sleep(pauseMs);
            } catch (final InterruptedException stop) {
                throw interrupted();
            }
        }
    }

    /** Reads {@code Retry-After}, which has seconds or a date. */
    private static long requestedPauseMs(final HttpResponse<?> response) {
        final String value = response.headers().firstValue("Retry-After").orElse("0").strip();
        try {
            return value.matches("\\d{1,12}")
                    ? TimeUnit.SECONDS.toMillis(Long.parseLong(value))
                    : RFC_1123_DATE_TIME.parse(value, Instant::from).toEpochMilli()
                            - System.currentTimeMillis();
        } catch (final DateTimeException malformed) {
            return 0;
        }
    }

    private HttpResponse<InputStream> sendOnce(final HttpRequest request) throws IOException {
        final String origin = SecureUrls.originOf(request.uri());
        try {
            return awaitHeaders(request, origin);
        } catch (final InterruptedException stop) {
            throw interrupted();
        } catch (final HttpTimeoutException | TimeoutException late) {
            throw new IOException(origin + " did not respond in time: try again", late);
        } catch (final ConnectException refused) {
            // A command tries TLS first, so the scheme need not be the registry's.
            throw new IOException(
                    origin.replaceFirst("^\\w+://", "")
                            + " is unknown or refuses the connection: check the name, and that the registry runs",
                    refused);
        } catch (final SSLException failure) {
            throw Errors.reason(failure).contains("plaintext")
                    ? new WithoutTls(origin)
                    : new IOException(
                            "TLS to %s failed (%.200s): a private CA must be in %s"
                                    .formatted(origin, Errors.reason(failure), placeOfAuthorities),
                            failure);
        } catch (final IOException | IllegalArgumentException failure) {
            throw new IOException(
                    "the request to %s failed (%.200s): try again"
                            .formatted(origin, Errors.reason(failure)),
                    failure);
        }
    }

    /** Since Java 26, a request's own timeout also covers the body, which may take much longer. */
    private HttpResponse<InputStream> awaitHeaders(final HttpRequest request, final String origin)
            throws IOException, InterruptedException, TimeoutException {
        final RegistryBody body = new RegistryBody(origin, patience);
        final Future<HttpResponse<InputStream>> response =
                client().sendAsync(request, headers -> body);
        try {
            return response.get(patience.toNanos(), TimeUnit.NANOSECONDS);
        } catch (final ExecutionException failure) {
            throw failure.getCause() instanceof IOException known
                    ? known
                    : new IOException(failure.getCause());
        } catch (final InterruptedException | TimeoutException abandoned) {
            response.cancel(true);
            body.close();
            throw abandoned;
        }
    }

    static IOException interrupted() {
        Thread.currentThread().interrupt();
        return new InterruptedIOException("the transfer was interrupted: try again");
    }
}
