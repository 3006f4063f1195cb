package io.berth.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Sends one HTTP/1.1 request, with a timeout and without a proxy. */
public final class Http {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final HttpClient CLIENT =
            HttpClient.newBuilder()
                    .version(HttpClient.Version.HTTP_1_1)
                    .proxy(HttpClient.Builder.NO_PROXY)
                    .build();

    private final HttpRequest.Builder request;

    private Http(final HttpRequest.Builder request) {
        this.request = request;
    }

    public static Http get(final String url) {
        return request("GET", url, "");
    }

    public static Http post(final String url, final String body) {
        return request("POST", url, body);
    }

    /** Describes Lambda's Invoke at the front end with this URL. */
    public static Http invoke(final String url, final String function, final String payload) {
        return post(url + "/2015-03-31/functions/" + function + "/invocations", payload);
    }

    public static Http request(final String method, final String url, final String body) {
        return request(method, url, body.getBytes(UTF_8));
    }

    public static Http request(final String method, final String url, final byte[] body) {
        return new Http(
                HttpRequest.newBuilder(URI.create(url))
                        .timeout(TIMEOUT)
                        .method(method, HttpRequest.BodyPublishers.ofByteArray(body)));
    }

    public Http header(final String name, final String value) {
        request.header(name, value);
        return this;
    }

    /** Sets the timeout. The default is two minutes. */
    public Http within(final Duration limit) {
        request.timeout(limit);
        return this;
    }

    /** Sends the request, asserts the status, and returns the body of the response. */
    public String expect(final int status) {
        final HttpResponse<String> response = send();
        assertEquals(status, response.statusCode(), () -> response + " " + response.body());
        return response.body();
    }

    public HttpResponse<String> send() {
        return send(HttpResponse.BodyHandlers.ofString());
    }

    /** Sends the request, and returns the body of the response as bytes. */
    public byte[] download() {
        return send(HttpResponse.BodyHandlers.ofByteArray()).body();
    }

    public CompletableFuture<HttpResponse<String>> sendAsync() {
        return CLIENT.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    /**
     * Sends a request to a loopback port with any Host header, which Java's client cannot set.
     *
     * @param methodAndPath such as {@code GET /products}.
     * @return the status, a space and the body of the response.
     */
    public static String sendToHost(
            final int port, final String host, final String methodAndPath, final String body) {
        return exchangeWithHost(port, host, methodAndPath, body)
                .replaceFirst("(?s)HTTP/1.1 (\\d+).*?\r\n\r\n", "$1 ");
    }

    /** Like {@link #sendToHost}, but returns the whole response with its headers. */
    public static String exchangeWithHost(
            final int port, final String host, final String methodAndPath, final String body) {
        final String text =
                "%s HTTP/1.1\r\nHost: %s:%d\r\nContent-Length: %d\r\nConnection: close\r\n\r\n%s"
                        .formatted(methodAndPath, host, port, body.getBytes(UTF_8).length, body);
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout((int) TIMEOUT.toMillis());
            socket.getOutputStream().write(text.getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        } catch (final IOException ex) {
            throw new UncheckedIOException(ex);
        }
    }

    private <T> HttpResponse<T> send(final HttpResponse.BodyHandler<T> body) {
        try {
            return CLIENT.send(request.build(), body);
        } catch (final IOException ex) {
            throw new UncheckedIOException(ex);
        } catch (final InterruptedException ex) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted during " + request.build(), ex);
        }
    }
}
