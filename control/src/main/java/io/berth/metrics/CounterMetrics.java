package io.berth.metrics;

import java.util.Map;

/** Counters that a process keeps anyway, under the names that Prometheus wants. */
public final class CounterMetrics {
    private CounterMetrics() {}

    /**
     * @param table a line for each: label of the counter, name of the metric, help.
     * @param counters by label; one that is missing or below 0 is not known yet.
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
