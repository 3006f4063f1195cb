package io.berth.control;

import io.berth.wire.Identity;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.net.URLEncoder;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/** An HTTP client of one control service, with timeouts and without a proxy. Thread-safe. */
public final class ControlChannel {
    private static final int CONNECT_MS = 2_000;

    private final String address;
    private final Supplier<Identity> key;

    /** The last response's challenge, which saves the next request a round trip and a resend. */
    private final AtomicReference<String> nextChallenge = new AtomicReference<>();

    /**
     * @param address {@code host:port}; for a node, its ingress address.
     * @param key supplies the key that signs the requests, or null if there is none.
     */
    public ControlChannel(final String address, final Supplier<Identity> key) {
        this.address = address;
        this.key = key;
    }

    /** Builds a path with a query string from alternating parameter names and values. */
    public static String request(final String path, final Object... parameters) {
        final StringBuilder request = new StringBuilder(path);
        for (int i = 0; i < parameters.length; i += 2) {
            request.append(i == 0 ? '?' : '&')
                    .append(parameters[i])
                    .append('=')
                    .append(
                            URLEncoder.encode(
                                    parameters[i + 1].toString(), StandardCharsets.UTF_8));
        }
        return request.toString();
    }

    public String address() {
        return address;
    }

    /** Like {@link #open}, but parses the response as {@link Fields}. */
    public Fields ask(final String request, final byte[] body, final int limitMs)
            throws IOException {
        try (InputStream in = open(request, body, limitMs)) {
            return Fields.read(in);
        }
    }

    /**
     * Sends a request, which may arrive twice, and returns the response body.
     *
     * @param body the request body, or null for none.
     * @param limitMs the timeout for each read, and for writing the body.
     * @throws ControlException if the service responds with an error status.
     */
    public InputStream open(final String request, final byte[] body, final int limitMs)
            throws IOException {
        final Identity identity = identity();
        HttpURLConnection answer =
                post(request, body, limitMs, identity, nextChallenge.getAndSet(null));
        if (answer.getResponseCode() == ControlException.REFUSED && challengeOf(answer) != null) {
            reason(answer); // drains the response, so that the connection is reused
            answer = post(request, body, limitMs, identity, challengeOf(answer));
        }
        nextChallenge.set(challengeOf(answer));
        if (answer.getResponseCode() != HttpURLConnection.HTTP_OK) {
            throw new ControlException(answer.getResponseCode(), reason(answer));
        }
        return answer.getInputStream();
    }

    private Identity identity() throws IOException {
        try {
            return key.get();
        } catch (final IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private static String challengeOf(final HttpURLConnection answer) {
        final String challenge = answer.getHeaderField(ControlGate.CHALLENGE);
        return challenge != null && challenge.matches("[0-9a-f]{64}") ? challenge : null;
    }

    private HttpURLConnection post(
            final String request,
            final byte[] body,
            final int limitMs,
            final Identity identity,
            final String challenge)
            throws IOException {
        try {
            final HttpURLConnection http =
                    (HttpURLConnection)
                            URI.create("http://" + address + request)
                                    .toURL()
                                    .openConnection(Proxy.NO_PROXY);
            http.setRequestMethod("POST");
            http.setInstanceFollowRedirects(false);
            http.setConnectTimeout(CONNECT_MS);
            http.setReadTimeout(limitMs);
            http.setRequestProperty(
                    ControlGate.KEY,
                    identity == null ? ControlGate.NO_KEY : identity.publicKey().toString());
            final String bodyDigest = body == null ? null : Sha256.of(body);
            if (challenge != null && identity != null) {
                final byte[] signed = ControlGate.signed(challenge, request, bodyDigest);
                http.setRequestProperty(ControlGate.CHALLENGE, challenge);
                http.setRequestProperty(
                        ControlGate.SIGNATURE,
                        HexFormat.of().formatHex(identity.sign(ControlGate.PURPOSE, signed)));
            }
            if (body == null) {
                http.connect();
            } else {
                http.setRequestProperty(ControlGate.BODY, bodyDigest);
                send(http, body, limitMs);
            }
            http.getResponseCode();
            return http;
        } catch (final UnknownHostException | IllegalArgumentException e) {
            throw new IOException("unknown host", e);
        }
    }

    /** Writes the body. Sockets have no write timeout, so a timer closes the connection. */
    private static void send(final HttpURLConnection http, final byte[] body, final int limitMs)
            throws IOException {
        http.setDoOutput(true);
        http.setFixedLengthStreamingMode(body.length);
        final CompletableFuture<Boolean> isLate = new CompletableFuture<>();
        try (OutputStream out = http.getOutputStream()) {
            isLate.completeOnTimeout(true, limitMs, TimeUnit.MILLISECONDS)
                    .thenAccept(
                            late -> {
                                if (late) {
                                    http.disconnect();
                                }
                            });
            out.write(body);
        } finally {
            isLate.complete(false);
        }
    }

    private static String reason(final HttpURLConnection answer) throws IOException {
        try (InputStream in = answer.getErrorStream()) {
            final String reason = in == null ? "" : Fields.read(in).text("error");
            return reason.isEmpty()
                    ? "the server at that address is not a Berth node (HTTP "
                            + answer.getResponseCode()
                            + ")"
                    : reason;
        }
    }
}
