package io.berth.control.activity;

import io.berth.metrics.Samples;
import io.berth.wire.Qualifier;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** The Prometheus metrics of functions, with a bounded number of series. Thread-safe. */
public final class FunctionMetrics {
    public static final int MAX_LABELLED = 256;

    /** A version that has been idle for this long gives its series up if another needs them. */
    public static final long IDLE_MS = TimeUnit.MINUTES.toMillis(10);

    /** The histogram merges the buckets below 1 ms, and those above 66 s. */
    private static final int FIRST_BUCKET = 3;

    private static final int BUCKETS = 18;
    private static final String OTHER = "(other)";

    /** In the order of their last increment. */
    private final Map<FunctionVersion, Series> labelled = new LinkedHashMap<>();

    private CallStats others;

    private record Series(CallStats total, long changedMs) {}

    public synchronized void add(final List<Increment> batch, final long nowMs) {
        for (final Increment increment : batch) {
            final Series old = labelled.remove(increment.of());
            if (old != null || makeRoom(nowMs)) {
                labelled.put(
                        increment.of(),
                        new Series(
                                old == null ? increment.stats() : old.total.plus(increment.stats()),
                                nowMs));
            } else {
                others = others == null ? increment.stats() : others.plus(increment.stats());
            }
        }
    }

    private boolean makeRoom(final long nowMs) {
        final Iterator<Series> oldest = labelled.values().iterator();
        if (labelled.size() == MAX_LABELLED && nowMs - oldest.next().changedMs >= IDLE_MS) {
            oldest.remove();
        }
        return labelled.size() < MAX_LABELLED;
    }

    public synchronized void collect(final Samples samples) {
        labelled.forEach(
                (of, series) ->
                        add(
                                samples,
                                series.total,
                                "tenant",
                                of.tenant(),
                                "function",
                                of.function(),
                                "version",
                                Qualifier.nameOf(of.version())));
        if (others != null) {
            add(samples, others, "tenant", OTHER, "function", OTHER, "version", OTHER);
        }
    }

    private static void add(final Samples samples, final CallStats total, final String... labels) {
        samples.add(
                "berth_function_invocations_total",
                "Calls that ran and have ended",
                total.invocations(),
                labels);
        samples.add(
                "berth_function_errors_total",
                "Calls that failed or timed out",
                total.errors(),
                labels);
        samples.add(
                "berth_function_timeouts_total", "Calls that timed out", total.timeouts(), labels);
        samples.add(
                "berth_function_cold_starts_total",
                "Sandboxes that started, except for provisioned ones",
                total.coldStarts(),
                labels);
        samples.add(
                "berth_function_start_failures_total",
                "Sandboxes that failed to start",
                total.failedStarts(),
                labels);
        samples.add(
                "berth_function_cpu_seconds_total",
                "CPU time of sandboxes, including their start",
                total.cpuNs() / 1e9,
                labels);
        if (total.peakMemoryBytes() > 0) {
            samples.add(
                    "berth_function_peak_memory_bytes",
                    "The most memory that one sandbox has used",
                    total.peakMemoryBytes(),
                    labels);
        }
        final double[] bounds = new double[BUCKETS];
        Arrays.setAll(bounds, i -> CallStats.boundNs(FIRST_BUCKET + i) / 1e9);
        bounds[BUCKETS - 1] = Double.POSITIVE_INFINITY;
        final long[] counts = new long[BUCKETS];
        for (int bucket = 0; bucket < CallStats.BUCKETS; bucket++) {
            counts[Math.max(0, Math.min(BUCKETS - 1, bucket - FIRST_BUCKET))] +=
                    total.count(bucket);
        }
        samples.addHistogram(
                "berth_function_duration_seconds",
                "Duration of calls",
                bounds,
                counts,
                total.durationNs() / 1e9,
                labels);
    }
}
