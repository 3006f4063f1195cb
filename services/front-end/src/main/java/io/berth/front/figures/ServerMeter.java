package io.berth.front.figures;

import io.berth.aws.FunctionName;
import io.berth.catalog.ServerFunctions;
import io.berth.concurrent.BackgroundThread;
import io.berth.control.activity.Activity;
import io.berth.control.activity.ActivityBook;
import io.berth.control.activity.ActivityQuery;
import io.berth.control.activity.CallStats;
import io.berth.control.activity.FunctionMetrics;
import io.berth.control.activity.FunctionVersion;
import io.berth.control.activity.Increment;
import io.berth.control.requests.HttpQuery;
import io.berth.front.pool.PoolMeter;
import io.berth.front.proxy.ProxyErrors;
import io.berth.metrics.Samples;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Counts the requests that this front end sends to attached servers itself, as a worker counts its
 * calls. A request only adds to a few fields, and a thread of its own does the rest. Thread-safe.
 */
public final class ServerMeter implements AutoCloseable {
    /** Leaves 300 ms for a report to reach the store within a second of the request's end. */
    private static final long BATCH_MS = 700;

    private static final long CLOSE_MS = 5_000;

    /** An entry changes only inside {@code compute}, so its removal cannot miss a request. */
    private final Map<FunctionName, Counts> open = new ConcurrentHashMap<>();

    public final PoolMeter pools = new PoolMeter();

    private final ActivityBook activity = new ActivityBook(System::currentTimeMillis);
    private final FunctionMetrics metrics = new FunctionMetrics();
    private final BackgroundThread thread =
            new BackgroundThread("berth-front-metering", CLOSE_MS, this::run);
    private Sink sink;

    /** Receives the counts on the meter's thread. */
    public interface Sink {
        /** Takes what was counted since the previous batch, which may be nothing. */
        void add(List<Increment> batch, boolean isLast);
    }

    private static final class Counts {
        private final long[] durations = new long[CallStats.BUCKETS];
        private long requests;
        private long errors;
        private long timeouts;
        private long durationNs;

        Counts add(final long tookNs, final String failure) {
            requests++;
            durationNs += tookNs;
            durations[CallStats.bucketOf(tookNs)]++;
            if (failure != null) {
                errors++;
                timeouts += ProxyErrors.isTimeout(failure) ? 1 : 0;
            }
            return this;
        }

        CallStats stats() {
            return new CallStats(requests, errors, timeouts, 0, 0, durationNs, 0, 0, durations);
        }
    }

    /** Starts the thread. */
    public void start(final Sink usage) {
        sink = usage;
        thread.start();
    }

    /**
     * Counts a request that a server is done with.
     *
     * @param failure why the caller has not got its whole response, or null.
     */
    public void count(final FunctionName function, final long tookNs, final String failure) {
        open.compute(
                function,
                (name, counts) -> (counts == null ? new Counts() : counts).add(tookNs, failure));
    }

    /** Returns this front end's share of the last hour. */
    public Activity query(final HttpQuery query) {
        return activity.query(new ActivityQuery(query.tenant(), query.function()));
    }

    /** Adds metrics that name tenants, which only operators may see. */
    public void collect(final Samples samples) {
        metrics.collect(samples);
        pools.collect(samples);
    }

    private void run() {
        boolean isLast = false;
        while (!isLast) {
            isLast = thread.pause(BATCH_MS);
            final List<Increment> batch = take();
            activity.add(batch);
            metrics.add(batch, System.currentTimeMillis());
            sink.add(batch, isLast);
        }
    }

    private List<Increment> take() {
        final List<Increment> batch = new ArrayList<>();
        for (final FunctionName function : List.copyOf(open.keySet())) {
            // A function with servers has no published versions.
            batch.add(
                    new Increment(
                            new FunctionVersion(function.tenant(), function.name(), 0),
                            ServerFunctions.MEMORY_MB,
                            open.remove(function).stats()));
        }
        return batch;
    }

    /** Hands the last requests over, and waits for the sink. No request may end afterwards. */
    @Override
    public void close() {
        thread.close();
    }
}
