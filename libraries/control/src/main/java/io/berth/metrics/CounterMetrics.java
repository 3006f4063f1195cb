package io.berth.metrics;

import java.util.Map;

/** Exports a process's existing counters under Prometheus metric names. */
public final class CounterMetrics {
    private CounterMetrics() {}

    /**
     * @param table one line per metric: counter label, metric name and help text.
     * @param counters values by label. Missing or negative values are unknown and are skipped.
     */
    public static void add(
            final Samples samples, final String table, final Map<String, Long> counters) {
        table.lines()
                .map(line -> line.split(" +", 3))
                .forEach(
                        row -> {
                            final long value = counters.getOrDefault(row[0], -1L);
                            if (value >= 0) {
                                samples.add(row[1], row[2], value);
                            }
                        });
    }
}
