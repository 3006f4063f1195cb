package io.berth.metrics;

import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/** The metric values of one Prometheus scrape. */
public final class Samples {
    public static final String CONTENT_TYPE = PrometheusTextFormatWriter.CONTENT_TYPE;
    private static final String TOTAL = "_total";

    private final Map<String, CounterSnapshot.Builder> counters = new HashMap<>();
    private final Map<String, GaugeSnapshot.Builder> gauges = new HashMap<>();
    private final Map<String, HistogramSnapshot.Builder> histograms = new HashMap<>();

    private final boolean namesTenants;

    /** Unless {@code namesTenants}, every series that has the label {@code tenant} is omitted. */
    Samples(final boolean namesTenants) {
        this.namesTenants = namesTenants;
    }

    private boolean omits(final String[] labels) {
        for (int i = 0; i < labels.length && !namesTenants; i += 2) {
            if (labels[i].equals("tenant")) {
                return true;
            }
        }
        return false;
    }

    /**
     * Adds a counter if the name ends in {@code _total}, otherwise a gauge.
     *
     * @param labels alternating label names and values.
     */
    public void add(
            final String name, final String help, final double value, final String... labels) {
        if (omits(labels)) {
            return;
        }
        if (name.endsWith(TOTAL)) {
            counters.computeIfAbsent(
                            name.substring(0, name.length() - TOTAL.length()),
                            base -> CounterSnapshot.builder().name(base).help(help))
                    .dataPoint(
                            CounterDataPointSnapshot.builder()
                                    .value(Math.max(0, value))
                                    .labels(Labels.of(labels))
                                    .build());
        } else {
            gauges.computeIfAbsent(name, base -> GaugeSnapshot.builder().name(base).help(help))
                    .dataPoint(
                            GaugeDataPointSnapshot.builder()
                                    .value(value)
                                    .labels(Labels.of(labels))
                                    .build());
        }
    }

    /** Adds one sample per map entry, with the entry's key as the value of the label. */
    public void addEach(
            final String name,
            final String help,
            final String label,
            final Map<String, Long> values) {
        values.forEach((key, value) -> add(name, help, value, label, key));
    }

    /**
     * @param bounds the buckets' upper bounds; the last is infinity.
     * @param counts the count in each bucket, not cumulative.
     */
    public void addHistogram(
            final String name,
            final String help,
            final double[] bounds,
            final long[] counts,
            final double sum,
            final String... labels) {
        if (omits(labels)) {
            return;
        }
        // Peers report these counts, and an overflowed count must not fail the scrape.
        final long[] sound = Arrays.stream(counts).map(count -> Math.max(0, count)).toArray();
        histograms
                .computeIfAbsent(name, any -> HistogramSnapshot.builder().name(name).help(help))
                .dataPoint(
                        HistogramDataPointSnapshot.builder()
                                .classicHistogramBuckets(ClassicHistogramBuckets.of(bounds, sound))
                                .sum(sum)
                                .labels(Labels.of(labels))
                                .build());
    }

    byte[] toText() throws IOException {
        final MetricSnapshots.Builder all = MetricSnapshots.builder();
        histograms.values().forEach(histogram -> all.metricSnapshot(histogram.build()));
        counters.values().forEach(counter -> all.metricSnapshot(counter.build()));
        gauges.values().forEach(gauge -> all.metricSnapshot(gauge.build()));
        final ByteArrayOutputStream text = new ByteArrayOutputStream();
        PrometheusTextFormatWriter.create().write(text, all.build());
        return text.toByteArray();
    }
}
