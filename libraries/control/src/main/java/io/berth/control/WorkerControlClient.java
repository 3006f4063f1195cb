package io.berth.control;

import io.berth.concurrent.BackgroundThread;
import io.berth.errors.Errors;
import io.berth.port.PortServer;
import io.berth.tls.ClusterTls;
import io.berth.tls.ServerRole;
import io.berth.tls.TlsClient;
import io.berth.wire.KeyFile;
import io.berth.wire.NodeProof;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URLDecoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodySubscriber;
import java.net.http.HttpResponse.BodySubscribers;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.agrona.CloseHelper;

/**
 * An asynchronous client of a worker's control service. It never uses a proxy, and is loaded only
 * on first use. Thread-safe.
 */
public final class WorkerControlClient {
    /** The reason that a worker gives for a path that it does not serve. */
    public static final String UNKNOWN_ROUTE = "its version does not know this request";

    private static final Duration CONNECT = Duration.ofSeconds(2);
    private static final Duration HANDSHAKE = Duration.ofSeconds(5);
    private static final Duration READ = Duration.ofSeconds(30);
    private static final int MAX_REASON = 300;

    /** One client for each CA, and one for clear text. */
    private static final Map<Optional<TlsClient>, HttpClient> CLIENTS = new ConcurrentHashMap<>();

    /** The JDK's own pool waits a minute, so a leader would keep the threads of every burst. */
    private static final Executor THREADS =
            BackgroundThread.onDemandInParallel("berth-worker-request");

    private final String address;
    private final KeyFile.Entry key;
    private final String path;
    private final byte[] question;
    private final Duration limit;
    private final ClusterTls tls;
    private final CompletableFuture<InputStream> answer = new CompletableFuture<>();

    private WorkerControlClient(
            final String address,
            final KeyFile.Entry key,
            final String path,
            final byte[] question,
            final Duration limit) {
        this.address = address;
        this.key = key;
        this.path = path;
        this.question = question;
        this.limit = limit;
        tls = ClusterTls.of(List.of(address));
    }

    /**
     * @param question the request body, at most 16 KiB.
     * @param limit the timeout for the response to start, and again (at most 30 s) for reading it.
     * @return the streamed response, which the caller must close. Cancelling the future closes the
     *     connection. {@link #reason} describes a failure.
     */
    public static CompletableFuture<InputStream> ask(
            final String address,
            final KeyFile.Entry key,
            final String path,
            final byte[] question,
            final Duration limit) {
        if (key == null) {
            return CompletableFuture.failedFuture(new IOException("this node has no key for it"));
        }
        final WorkerControlClient call =
                new WorkerControlClient(address, key, path, question, limit);
        try {
            call.attempt(call.tls.isOn() ? call.tls.client(ServerRole.WORKER) : null, true);
        } catch (final IllegalArgumentException | IOException badSetting) {
            call.answer.completeExceptionally(badSetting);
        }
        return call.answer.orTimeout(limit.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Returns a short description of why a request to a worker failed. */
    public static String reason(final String address, final Throwable problem) {
        final String port = "TCP " + address;
        for (Throwable cause = problem; cause != null; cause = cause.getCause()) {
            if (cause instanceof TimeoutException || cause instanceof HttpTimeoutException) {
                return "no answer in time from " + port;
            }
            if (cause instanceof ConnectException) {
                return "no connection to " + port + " (it is down or behind a firewall)";
            }
        }
        final String text =
                String.valueOf(Errors.causeOf(problem).getMessage()).lines().findFirst().orElse("");
        return text.substring(0, Math.min(text.length(), MAX_REASON));
    }

    private static HttpClient newClient(final Optional<TlsClient> secure) {
        final HttpClient.Builder builder =
                HttpClient.newBuilder()
                        .version(HttpClient.Version.HTTP_1_1)
                        .executor(THREADS)
                        .proxy(HttpClient.Builder.NO_PROXY);
        // With TLS, the timeout also covers a handshake, for which a worker may have to load Netty.
        return secure.isEmpty()
                ? builder.sslContext(NoTls.context()).connectTimeout(CONNECT).build()
                : builder.connectTimeout(HANDSHAKE).sslContext(secure.get().context()).build();
    }

    /** {@code secure} is null for clear text. */
    private void attempt(final TlsClient secure, final boolean isFirst) {
        final HttpClient http =
                CLIENTS.computeIfAbsent(
                        Optional.ofNullable(secure), WorkerControlClient::newClient);
        final URI uri = URI.create((secure == null ? "http://" : "https://") + address + path);
        send(http, HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.discarding())
                .thenCompose(
                        greeting ->
                                send(
                                        http,
                                        proven(uri, greeting),
                                        head ->
                                                TimedBody.within(
                                                        Math.min(
                                                                limit.toMillis(),
                                                                READ.toMillis()))))
                .thenAccept(this::take)
                .exceptionally(
                        problem -> {
                            onFailure(secure, isFirst, Errors.causeOf(problem));
                            return null;
                        });
    }

    private void onFailure(final TlsClient secure, final boolean isFirst, final Throwable problem) {
        if (answer.isDone()) {
            return;
        }
        final Throwable cause =
                secure != null && isBroken(problem)
                        ? secure.explain((IOException) problem)
                        : problem;
        if (secure != null && tls.fallsBackAfter(cause, address)) {
            attempt(null, true);
        } else if (isFirst && isBroken(cause)) {
            // Retry once: a pooled connection may just have been closed.
            attempt(secure, false);
        } else {
            answer.completeExceptionally(cause);
        }
    }

    private static boolean isBroken(final Throwable problem) {
        return problem instanceof IOException
                && !(problem instanceof ConnectException
                        || problem instanceof HttpTimeoutException);
    }

    private <T> CompletableFuture<HttpResponse<T>> send(
            final HttpClient http,
            final HttpRequest request,
            final HttpResponse.BodyHandler<T> body) {
        final CompletableFuture<HttpResponse<T>> sent = http.sendAsync(request, body);
        answer.whenComplete(
                (any, problem) -> {
                    if (!sent.isDone()) {
                        sent.cancel(true);
                    }
                });
        return sent;
    }

    private HttpRequest proven(final URI uri, final HttpResponse<?> greeting) {
        if (greeting.statusCode() == PortServer.UPGRADE_REQUIRED) {
            throw new IllegalStateException("it requires TLS: set berth.tls on the nodes too");
        }
        final String challenge =
                greeting.headers()
                        .firstValue(NodeProof.CHALLENGE)
                        .orElseThrow(
                                () ->
                                        new IllegalStateException(
                                                "the server at its port is not a Berth worker"));
        return HttpRequest.newBuilder(uri)
                .header(NodeProof.CHALLENGE, challenge)
                .header(NodeProof.KEY_ID, Long.toString(key.keyId()))
                .header(NodeProof.PROOF, NodeProof.of(key.key(), challenge, path, question))
                .POST(HttpRequest.BodyPublishers.ofByteArray(question))
                .build();
    }

    private void take(final HttpResponse<InputStream> response) {
        if (response.statusCode() != HttpURLConnection.HTTP_OK) {
            final String reason =
                    response.headers()
                            .firstValue(NodeProof.REASON)
                            .orElse("HTTP " + response.statusCode());
            answer.completeExceptionally(
                    new IOException(URLDecoder.decode(reason, StandardCharsets.UTF_8)));
        }
        if (!answer.complete(response.body())) {
            CloseHelper.quietClose(response.body());
        }
    }

    /**
     * A response body with a timeout, because the JDK's client waits forever for a stalled peer.
     */
    private static final class TimedBody extends FilterInputStream {
        private final CompletableFuture<Void> closed = new CompletableFuture<>();

        private TimedBody(
                final InputStream body, final BodySubscriber<?> source, final long limitMs) {
            super(body);
            closed.orTimeout(limitMs, TimeUnit.MILLISECONDS)
                    .whenComplete(
                            (any, late) -> {
                                CloseHelper.quietClose(body);
                                if (late != null) {
                                    source.onError(late); // wakes the reader
                                }
                            });
        }

        static BodySubscriber<InputStream> within(final long limitMs) {
            final BodySubscriber<InputStream> source = BodySubscribers.ofInputStream();
            return BodySubscribers.mapping(source, body -> new TimedBody(body, source, limitMs));
        }

        @Override
        public int read(final byte[] to, final int offset, final int length) throws IOException {
            try {
                return super.read(to, offset, length);
            } catch (final IOException cut) {
                throw closed.isCompletedExceptionally()
                        ? new HttpTimeoutException("too slow")
                        : cut;
            }
        }

        @Override
        public void close() {
            closed.complete(null);
        }
    }
}
