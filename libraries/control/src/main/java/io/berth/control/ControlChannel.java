package io.berth.control;

import io.berth.port.PortServer;
import io.berth.storage.Sha256;
import io.berth.tls.ClusterTls;
import io.berth.tls.Nonces;
import io.berth.tls.ServerRole;
import io.berth.tls.TlsClient;
import io.berth.tls.TlsMismatch;
import io.berth.wire.Identity;
import io.berth.wire.PublicKey;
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
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** An HTTP client of one control service, with timeouts and without a proxy. Thread-safe. */
public final class ControlChannel {
    private static final int CONNECT_MS = 2_000;
    private static final int MAX_CHALLENGES = 16;
    private static final long PLAIN_NS = TimeUnit.SECONDS.toNanos(1);

    /** Agreeing on a key costs about as much as this many signatures. */
    private static final int SIGNATURES_FIRST = 4;

    /** A body up to this size fits into a socket's buffer, so writing it cannot block. */
    private static final int SMALL_BODY_BYTES = 16 << 10;

    private final Supplier<String> address;
    private final Consumer<String> members;
    private final Supplier<Identity> key;
    private final ClusterTls tls;

    /** Until then, the server is taken to have no TLS. Null unless the channel has fallen back. */
    private volatile Long plainUntilNs;

    /** Challenges from recent responses. Each saves a request a round trip and a resend. */
    private final BlockingDeque<String> challenges = new LinkedBlockingDeque<>(MAX_CHALLENGES);

    private final AtomicInteger signatures = new AtomicInteger();

    /** Null until the service has named a key to agree on. */
    private volatile Agreement agreement;

    private record Agreement(PublicKey own, String service, RequestMac mac) {}

    /** A request's body with its SHA-256, which the request's signature covers. */
    public record Body(byte[] bytes, String digest) {}

    /**
     * @param address {@code host:port}; for a node, its ingress address.
     * @param key supplies the key that signs the requests, or null if there is none.
     */
    public ControlChannel(final String address, final Supplier<Identity> key) {
        this(() -> address, key);
    }

    /** Creates a channel to a service that may move to another host. */
    public ControlChannel(final Supplier<String> address, final Supplier<Identity> key) {
        this(address, key, ClusterTls.of(List.of(address.get())), list -> {});
    }

    /** {@code members} receives the addresses that responses announce. */
    ControlChannel(
            final Supplier<String> address,
            final Supplier<Identity> key,
            final ClusterTls tls,
            final Consumer<String> members) {
        this.address = address;
        this.members = members;
        this.key = key;
        this.tls = tls;
    }

    /**
     * Returns a channel without a key. Unless the server has a node's certificate under the CA with
     * this {@link ClusterTls#fingerprint}, a request sends nothing and throws an {@link
     * javax.net.ssl.SSLException}.
     */
    public static ControlChannel pinned(final String address, final byte[] fingerprint) {
        return new ControlChannel(
                () -> address, () -> null, ClusterTls.pinned(fingerprint), list -> {});
    }

    /**
     * Whether a request may carry a secret, because it uses TLS without fallback or stays on this
     * host.
     */
    public boolean isPrivate() {
        return tls.isPrivate(address());
    }

    /** Returns this channel if it {@link #isPrivate}, and otherwise throws. */
    public ControlChannel requirePrivate() throws ControlException {
        if (!isPrivate()) {
            throw new ControlException(
                    ControlException.REFUSED,
                    "secrets need TLS between the hosts: turn it on as docs/operate/encryption.md describes");
        }
        return this;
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
        return address.get();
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
        return send(request, body == null ? null : new Body(body, Sha256.of(body)), limitMs);
    }

    /** Like {@link #open}, for a body whose digest is already known. */
    public InputStream send(final String request, final Body body, final int limitMs)
            throws IOException {
        if (tls.isOn() && (plainUntilNs == null || System.nanoTime() - plainUntilNs > 0)) {
            final TlsClient client = tls.client(ServerRole.NODE);
            try {
                return open(client, request, body, limitMs);
            } catch (final IOException failure) {
                final IOException explained = client.explain(failure);
                if (!tls.fallsBackAfter(explained, address())) {
                    throw explained;
                }
                plainUntilNs = System.nanoTime() + PLAIN_NS;
            }
        }
        return open(null, request, body, limitMs);
    }

    /** {@code client} is null for clear text. */
    private InputStream open(
            final TlsClient client, final String request, final Body body, final int limitMs)
            throws IOException {
        final Identity identity = identity();
        HttpURLConnection answer =
                post(client, request, body, limitMs, identity, challenges.pollFirst());
        if (answer.getResponseCode() == ControlException.REFUSED && challengeOf(answer) != null) {
            reason(answer); // drains the response, so that the connection is reused
            answer = post(client, request, body, limitMs, identity, challengeOf(answer));
        }
        keep(challengeOf(answer));
        if (answer.getResponseCode() == PortServer.UPGRADE_REQUIRED) {
            answer.disconnect();
            throw TlsMismatch.of(ClusterTls.adviceFor(address()));
        }
        Optional.ofNullable(answer.getHeaderField(RouteTable.MEMBERS)).ifPresent(members);
        if (answer.getResponseCode() != HttpURLConnection.HTTP_OK) {
            throw new ControlException(answer.getResponseCode(), reason(answer));
        }
        return answer.getInputStream();
    }

    private void keep(final String challenge) {
        while (challenge != null && !challenges.offerFirst(challenge)) {
            challenges.pollLast();
        }
    }

    private void prove(final HttpURLConnection http, final Identity identity, final byte[] signed) {
        final Agreement agreed = agreement;
        if (agreed != null && agreed.own.equals(identity.publicKey())) {
            http.setRequestProperty(ControlGate.AGREE, "yes");
            http.setRequestProperty(
                    ControlGate.MAC, HexFormat.of().formatHex(agreed.mac.of(signed)));
            return;
        }
        if (signatures.incrementAndGet() > SIGNATURES_FIRST) {
            http.setRequestProperty(ControlGate.AGREE, "yes");
        }
        http.setRequestProperty(
                ControlGate.SIGNATURE,
                HexFormat.of().formatHex(identity.sign(ControlGate.PURPOSE, signed)));
    }

    /** A service that has restarted names another key, and one that requires no keys names none. */
    private void agree(final HttpURLConnection answer, final Identity identity) {
        final String service = answer.getHeaderField(ControlGate.AGREE);
        final Agreement agreed = agreement;
        if (service == null) {
            agreement = null;
        } else if (agreed == null
                || !agreed.service.equals(service)
                || !agreed.own.equals(identity.publicKey())) {
            agreement =
                    new Agreement(
                            identity.publicKey(),
                            service,
                            new RequestMac(identity, PublicKey.parse(service)));
        }
    }

    private Identity identity() throws IOException {
        try {
            return key.get();
        } catch (final IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private String challengeOf(final HttpURLConnection answer) throws IOException {
        final String challenge = answer.getHeaderField(ControlGate.CHALLENGE);
        if (challenge == null || !challenge.matches("[0-9a-f]{64}")) {
            return null;
        }
        if (!tls.maySign(HexFormat.of().parseHex(challenge))) {
            answer.disconnect();
            throw new ControlException(ControlException.REFUSED, Nonces.RELAYED);
        }
        return challenge;
    }

    private HttpURLConnection post(
            final TlsClient client,
            final String request,
            final Body body,
            final int limitMs,
            final Identity identity,
            final String challenge)
            throws IOException {
        try {
            final HttpURLConnection http =
                    (HttpURLConnection)
                            URI.create(
                                            (client == null ? "http://" : "https://")
                                                    + address()
                                                    + request)
                                    .toURL()
                                    .openConnection(Proxy.NO_PROXY);
            if (client != null) {
                client.secure(http);
            }
            http.setRequestMethod("POST");
            http.setInstanceFollowRedirects(false);
            http.setConnectTimeout(CONNECT_MS);
            http.setReadTimeout(limitMs);
            http.setRequestProperty(
                    ControlGate.KEY,
                    identity == null ? ControlGate.NO_KEY : identity.publicKey().toString());
            if (agreement != null) {
                // Also without a challenge, so that the refusal names the key of a service that has
                // restarted.
                http.setRequestProperty(ControlGate.AGREE, "yes");
            }
            final String bodyDigest = body == null ? null : body.digest();
            if (challenge != null && identity != null) {
                final byte[] signed = ControlGate.signed(challenge, request, bodyDigest);
                http.setRequestProperty(ControlGate.CHALLENGE, challenge);
                prove(http, identity, signed);
            }
            if (body == null) {
                http.connect();
            } else {
                http.setRequestProperty(ControlGate.BODY, bodyDigest);
                write(http, body.bytes(), limitMs);
            }
            http.getResponseCode();
            if (identity != null) {
                agree(http, identity);
            }
            return http;
        } catch (final UnknownHostException | IllegalArgumentException e) {
            throw new IOException("unknown host", e);
        }
    }

    /** Writes the body. Sockets have no write timeout, so a timer closes the connection. */
    private static void write(final HttpURLConnection http, final byte[] body, final int limitMs)
            throws IOException {
        http.setDoOutput(true);
        if (body.length <= SMALL_BODY_BYTES) {
            // Before it streams a body, the JDK spends a millisecond on testing the connection.
            http.getOutputStream().write(body);
            return;
        }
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
