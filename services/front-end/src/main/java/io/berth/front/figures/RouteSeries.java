package io.berth.front.figures;

import io.berth.concurrent.TenantShares;
import io.berth.control.activity.Activity;
import io.berth.control.activity.CallStats;
import io.berth.control.activity.VersionActivity;
import io.berth.control.requests.HttpActivity;
import io.berth.control.requests.HttpStats;
import io.berth.control.requests.RouteActivity;
import io.berth.control.requests.RouteName;
import io.berth.front.http.CallEnding;
import io.berth.front.http.Request;
import io.berth.metrics.Samples;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/**
 * The figures of one route and version. Any thread may {@link #count}, which only adds to counters.
 * The other methods keep the history, and need the lock of {@link HttpFigures}.
 */
final class RouteSeries {
    private static final long MINUTE_MS = 60_000;

    // The counters that follow the latency buckets.
    private static final int CLIENT_ERRORS = CallStats.BUCKETS;
    private static final int SERVER_ERRORS = CLIENT_ERRORS + 1;
    private static final int HTTP_ONLY_ERRORS = SERVER_ERRORS + 1;
    private static final int LATENCY_NS = HTTP_ONLY_ERRORS + 1;

    /** Every second bucket from 1 ms to 16 s, because each one is a series in Prometheus. */
    private static final int[] BUCKETS = {3, 5, 7, 9, 11, 13, 15, 17};

    private static final double[] BOUNDS =
            DoubleStream.concat(
                            IntStream.of(BUCKETS).mapToDouble(one -> CallStats.boundNs(one) / 1e9),
                            DoubleStream.of(Double.POSITIVE_INFINITY))
                    .toArray();

    final RouteName name;
    final int version;
    final String source = UUID.randomUUID().toString();

    /** The share that this series counts against, or null. */
    final TenantShares.Share room;

    private final long beganNs;
    private final AtomicLongArray counters = new AtomicLongArray(LATENCY_NS + 1);

    // Failures have their own slots, so that a busy route does not push them out.
    private final LastRequests failed = new LastRequests();
    private final LastRequests others = new LastRequests();

    private final Deque<Slice> recent = new ArrayDeque<>(1);
    private final Deque<Slice> minutes = new ArrayDeque<>(1);
    private HttpStats total = HttpStats.ZERO;

    private record Slice(long timeMs, HttpStats stats) {}

    RouteSeries(
            final RouteName name,
            final int version,
            final TenantShares.Share room,
            final long nowNs) {
        this.name = name;
        this.version = version;
        this.room = room;
        beganNs = nowNs;
    }

    void count(final Request request, final int status, final long tookNs, final long nowNs) {
        counters.incrementAndGet(CallStats.bucketOf(tookNs));
        counters.addAndGet(LATENCY_NS, tookNs);
        if (status >= 400) {
            counters.incrementAndGet(status >= 500 ? SERVER_ERRORS : CLIENT_ERRORS);
        }
        (status >= 500 ? failed : others).add(request, status, tookNs, nowNs);
        final CompletableFuture<CallEnding> end = request.callEnd();
        if (end != null && end.isDone()) {
            onCallEnd(status, end.join());
        } else if (end != null) {
            end.thenAccept(ended -> onCallEnd(status, ended));
        }
    }

    private void onCallEnd(final int status, final CallEnding end) {
        final boolean isCutOff = status < 400 && end != CallEnding.RETURNED;
        if (isCutOff) {
            counters.incrementAndGet(SERVER_ERRORS);
        }
        if ((isCutOff || status >= 500) && end != CallEnding.FAILED) {
            counters.incrementAndGet(HTTP_ONLY_ERRORS);
        }
    }

    /** Reads in the reverse order of the writes, so that no error is seen without its request. */
    private HttpStats read() {
        final long httpOnlyErrors = counters.get(HTTP_ONLY_ERRORS);
        final long serverErrors = counters.get(SERVER_ERRORS);
        final long clientErrors = counters.get(CLIENT_ERRORS);
        final long latencyNs = counters.get(LATENCY_NS);
        final long[] latencies = new long[CallStats.BUCKETS];
        long requests = 0;
        for (int bucket = 0; bucket < latencies.length; bucket++) {
            latencies[bucket] = counters.get(bucket);
            requests += latencies[bucket];
        }
        return new HttpStats(
                requests, clientErrors, serverErrors, httpOnlyErrors, latencyNs, latencies);
    }

    /** Books what was counted since the last call, and forgets what is older than an hour. */
    void advance(final long nowMs) {
        // Slices lie in the future after the clock was set back.
        recent.removeIf(
                slice -> slice.timeMs <= nowMs - VersionActivity.RECENT_MS || slice.timeMs > nowMs);
        minutes.removeIf(slice -> indexOf(slice, nowMs) < 0 || slice.timeMs > nowMs);
        final HttpStats now = read();
        final HttpStats added = now.minus(total);
        if (!added.isZero()) {
            total = now;
            book(recent, nowMs - Math.floorMod(nowMs, 1_000), added);
            book(minutes, nowMs - Math.floorMod(nowMs, MINUTE_MS), added);
        }
    }

    private static void book(final Deque<Slice> slices, final long timeMs, final HttpStats added) {
        final boolean isOpen = !slices.isEmpty() && slices.getLast().timeMs == timeMs;
        slices.add(new Slice(timeMs, isOpen ? slices.removeLast().stats.plus(added) : added));
    }

    private static long indexOf(final Slice minute, final long nowMs) {
        return Activity.MINUTES - 1 - (nowMs - minute.timeMs) / MINUTE_MS;
    }

    /** Returns whether the last hour had no request. A new series may still await its first. */
    boolean isIdle() {
        return minutes.isEmpty() && total.requests() > 0;
    }

    HttpStats total() {
        return total;
    }

    HttpActivity.Total totalAt(final long nowNs) {
        return new HttpActivity.Total(version, nowNs - beganNs, total);
    }

    RouteActivity activity() {
        return new RouteActivity(name, version, sum(recent), sum(minutes));
    }

    private static HttpStats sum(final Deque<Slice> slices) {
        return slices.stream().map(Slice::stats).reduce(HttpStats.ZERO, HttpStats::plus);
    }

    void addMinutesTo(final List<HttpStats> hour, final long nowMs) {
        for (final Slice minute : minutes) {
            final int index = (int) indexOf(minute, nowMs);
            hour.set(index, hour.get(index).plus(minute.stats));
        }
    }

    List<ServedRequest> requests(final long nowNs) {
        final List<ServedRequest> all = new ArrayList<>();
        failed.copyTo(all, version, nowNs);
        others.copyTo(all, version, nowNs);
        return all;
    }

    void collect(final Samples samples) {
        final HttpStats total = total();
        final String[] labels = {
            "tenant", name.tenant(),
            "site", name.site(),
            "route", name.route(),
            "function", name.function(),
            "version", RouteActivity.nameOf(version)
        };
        samples.add(
                "berth_http_requests_total",
                "Requests for a route or function URL that were answered",
                total.requests(),
                labels);
        samples.add(
                "berth_http_client_errors_total",
                "Responses with a 4xx status",
                total.clientErrors(),
                labels);
        samples.add(
                "berth_http_server_errors_total",
                "Responses with a 5xx status, and streams that were cut off",
                total.serverErrors(),
                labels);
        final long[] counts = new long[BOUNDS.length];
        int index = 0;
        for (int bucket = 0; bucket < CallStats.BUCKETS; bucket++) {
            index += index < BUCKETS.length && bucket > BUCKETS[index] ? 1 : 0;
            counts[index] += total.count(bucket);
        }
        samples.addHistogram(
                "berth_http_latency_seconds",
                "Time from the request headers to the response headers",
                BOUNDS,
                counts,
                total.latencyNs() / 1e9,
                labels);
    }
}
