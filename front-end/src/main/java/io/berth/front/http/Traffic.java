package io.berth.front.http;

import io.berth.metrics.Samples;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;

/** What a server holds and has done. Safe from any thread. */
final class Traffic {
    /** Bodies up to this are bounded by their number, so small calls go on beside large ones. */
    private static final int SMALL_BODY = 8 << 10;

    private static final double[] SECONDS = {
        0.0005, 0.001, 0.005, 0.025, 0.1, 0.5, 2.5, 10, 60, Double.POSITIVE_INFINITY
    };

    final AtomicInteger connections = new AtomicInteger();

    /** Requests whose route has not answered yet, with or without a connection. */
    final AtomicInteger running = new AtomicInteger();

    private final HttpLimits limits;
    private final AtomicLong bodyBytes = new AtomicLong();
    private final Map<Integer, LongAdder> byStatus = new ConcurrentHashMap<>();
    private final AtomicLongArray byDuration = new AtomicLongArray(SECONDS.length);
    private final LongAdder totalNs = new LongAdder();

    Traffic(final HttpLimits limits) {
        this.limits = limits;
    }

    /** Takes room for a body that grows. @return whether there was some. */
    boolean reserve(final int oldLength, final int newLength) {
        final int more = counted(newLength) - counted(oldLength);
        if (more > 0 && bodyBytes.addAndGet(more) > limits.bodyBytes()) {
            bodyBytes.addAndGet(-more);
            return false;
        }
        return true;
    }

    /** Requests get half of the room: to refuse one does no harm, to drop a result does. */
    boolean isHalfFull(final int length) {
        return length > SMALL_BODY && bodyBytes.get() >= limits.bodyBytes() / 2;
    }

    void release(final int length) {
        bodyBytes.addAndGet(-counted(length));
    }

    private static int counted(final int length) {
        return length > SMALL_BODY ? length : 0;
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
                "berth_front_requests_running",
                "Requests that wait for their answer",
                running.get());
        samples.add("berth_front_body_bytes", "Memory that larger bodies hold", bodyBytes.get());
        samples.add("berth_front_body_max_bytes", "Most memory for bodies", limits.bodyBytes());
        byStatus.forEach(
                (status, count) ->
                        samples.add(
                                "berth_front_requests_total",
                                "Answered requests",
                                count.sum(),
                                "status",
                                status.toString()));
        samples.addHistogram(
                "berth_front_request_seconds",
                "From the head of a request to that of its answer",
                SECONDS,
                IntStream.range(0, SECONDS.length).mapToLong(byDuration::get).toArray(),
                totalNs.sum() / 1e9);
    }
}
