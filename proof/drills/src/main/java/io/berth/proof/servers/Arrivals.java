package io.berth.proof.servers;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/** Sends HTTP requests in an open loop, at Poisson arrivals. */
final class Arrivals {
    private final HttpClient client =
            HttpClient.newBuilder()
                    .version(HttpClient.Version.HTTP_1_1)
                    .proxy(HttpClient.Builder.NO_PROXY)
                    .executor(Runnable::run)
                    .build();
    private final Random random;
    private final BooleanSupplier isStopped;

    /**
     * A response.
     *
     * @param body null if the request has failed.
     * @param tookMs counted from when the request was due.
     */
    record Reply(String body, long dueNs, double tookMs) {}

    Arrivals(final Random random, final BooleanSupplier isStopped) {
        this.random = random;
        this.isStopped = isStopped;
    }

    static HttpRequest.Builder post(final URI url, final String body) {
        return HttpRequest.newBuilder(url)
                .timeout(Duration.ofMinutes(1))
                .POST(HttpRequest.BodyPublishers.ofString(body));
    }

    /**
     * Sends all requests that {@code next} returns at each arrival. Returns their replies, by
     * arrival.
     */
    List<List<Reply>> run(
            final double perSecond, final Duration time, final Supplier<List<HttpRequest>> next) {
        return pace(
                        perSecond,
                        time,
                        dueNs -> next.get().stream().map(request -> send(request, dueNs)).toList())
                .stream()
                .map(all -> all.stream().map(CompletableFuture::join).toList())
                .toList();
    }

    /** Calls {@code arrive}, which must not block, with the time at which each arrival was due. */
    <T> List<T> pace(final double perSecond, final Duration time, final LongFunction<T> arrive) {
        final List<T> sent = new ArrayList<>();
        final long startNs = System.nanoTime();
        for (long dueNs = startNs;
                dueNs - startNs < time.toNanos() && !isStopped.getAsBoolean();
                dueNs += (long) (1e9 * random.nextExponential() / perSecond)) {
            while (dueNs - System.nanoTime() > 0) {
                LockSupport.parkNanos(dueNs - System.nanoTime());
            }
            sent.add(arrive.apply(dueNs));
        }
        return sent;
    }

    CompletableFuture<Reply> send(final HttpRequest request, final long dueNs) {
        return client.sendAsync(request, HttpResponse.BodyHandlers.ofString())
                .handle(
                        (response, failure) ->
                                new Reply(
                                        isOk(response) ? response.body() : null,
                                        dueNs,
                                        (System.nanoTime() - dueNs) / 1e6));
    }

    private static boolean isOk(final HttpResponse<String> response) {
        return response != null
                && response.statusCode() == 200
                && response.headers().firstValue("X-Amz-Function-Error").isEmpty();
    }
}
