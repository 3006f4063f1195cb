package io.berth.front.http;

import io.berth.concurrent.TenantShares;
import io.berth.metrics.Samples;
import io.netty.channel.Channel;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;

/** Tracks a server's connections, requests, body memory and metrics. Thread-safe. */
final class Traffic {
    /** The connections without a tenant that are always allowed, on top of any unused capacity. */
    static final int MIN_UNCLAIMED = 256;

    private static final double[] SECONDS = {
        0.0005, 0.001, 0.005, 0.025, 0.1, 0.5, 2.5, 10, 60, Double.POSITIVE_INFINITY
    };

    final AtomicInteger connections = new AtomicInteger();

    /** Requests whose handler has not responded yet, even if their connection has closed. */
    final TenantShares running;

    final TenantShares bodyBytes;
    final Account withoutTenant;

    /** Whether every response ends its connection, because the server is about to stop. */
    volatile boolean isStopping;

    private final HttpLimits limits;
    private final TenantShares claimed;
    private final Map<String, RejectionPace> rejections = new ConcurrentHashMap<>();

    /** Connections on which no tenant has sent a request, the least recently used first. */
    private final Set<Channel> unclaimed = new LinkedHashSet<>();

    private final Map<Integer, LongAdder> byStatus = new ConcurrentHashMap<>();
    private final AtomicLongArray byDuration = new AtomicLongArray(SECONDS.length);
    private final LongAdder totalNs = new LongAdder();

    Traffic(final HttpLimits limits) {
        this.limits = limits;
        claimed = new TenantShares(limits.connections());
        running = new TenantShares(limits.connections());
        bodyBytes = new TenantShares(limits.bodyBytes());
        withoutTenant = accountOf(TenantShares.NO_TENANT);
    }

    Account accountOf(final String tenant) {
        return new Account(
                tenant,
                claimed.of(tenant),
                running.of(tenant),
                bodyBytes.of(tenant),
                limits.bodyBytes() / 2,
                rejections.computeIfAbsent(tenant, first -> new RejectionPace(System.nanoTime())));
    }

    /**
     * Marks a connection without a tenant as recently used. If there are too many, closes the least
     * recently used, because a new connection may belong to a tenant that has not sent anything
     * yet.
     */
    void touchUnclaimed(final Channel channel) {
        final Channel oldest;
        synchronized (unclaimed) {
            unclaimed.remove(channel);
            unclaimed.add(channel);
            if (unclaimed.size()
                    <= MIN_UNCLAIMED + Math.max(0, limits.connections() - claimed.total())) {
                return;
            }
            oldest = unclaimed.iterator().next();
            unclaimed.remove(oldest);
        }
        oldest.close();
    }

    /** Stops counting the connection against its owner's account. */
    void releaseConnection(final Channel channel, final Account owner) {
        if (owner == withoutTenant) {
            synchronized (unclaimed) {
                unclaimed.remove(channel);
            }
        } else {
            owner.connections().release(1);
        }
    }

    LambdaError atConnectionLimit() {
        return LambdaError.busy(
                "this front end is at berth.front.max.connections=" + limits.connections());
    }

    void onAnswer(final int status, final long tookNs) {
        byStatus.computeIfAbsent(status, first -> new LongAdder()).increment();
        int bucket = 0;
        while (tookNs / 1e9 > SECONDS[bucket]) {
            bucket++;
        }
        byDuration.incrementAndGet(bucket);
        totalNs.add(tookNs);
    }

    void collect(final Samples samples) {
        samples.add("berth_front_connections", "Open connections", connections.get());
        samples.add("berth_front_connections_max", "Most connections", limits.connections());
        samples.add(
                "berth_front_requests_running", "Requests waiting for a response", running.total());
        samples.add(
                "berth_front_body_bytes",
                "Memory in use for large request and response bodies",
                bodyBytes.total());
        samples.add("berth_front_body_max_bytes", "Memory limit for bodies", limits.bodyBytes());
        byStatus.forEach(
                (status, count) ->
                        samples.add(
                                "berth_front_requests_total",
                                "Requests completed",
                                count.sum(),
                                "status",
                                status.toString()));
        samples.addHistogram(
                "berth_front_request_seconds",
                "Time from the request headers to the response headers",
                SECONDS,
                IntStream.range(0, SECONDS.length).mapToLong(byDuration::get).toArray(),
                totalNs.sum() / 1e9);
    }
}
