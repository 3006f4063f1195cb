package io.berth.bench;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.stream.Stream;

/**
 * Selects the state machine benchmarks and their duration.
 *
 * @param sizes the fleet sizes in sandboxes, {@link FleetPlan#MIN_SANDBOXES} to {@link
 *     FleetPlan#MAX_SANDBOXES}.
 * @param benchmarks names of {@link HeartBenchmark}s, {@link #STORMS} or {@link #STATE_SIZE}.
 * @param warmUpIterations the number of unmeasured iterations, 0 to 100.
 * @param iterations the number of iterations whose median is reported, 1 to 100.
 * @param iterationMs the duration of an iteration, 1 to 60,000.
 * @param repetitions how often each storm runs, 1 to 100.
 * @param hugePages whether the heap uses huge pages, like a node's.
 */
public record BenchSettings(
        List<Integer> sizes,
        List<String> benchmarks,
        int warmUpIterations,
        int iterations,
        int iterationMs,
        int repetitions,
        boolean hugePages) {
    /** The benchmark that times each log entry during mass events in the largest fleet. */
    public static final String STORMS = "storms";

    /** The benchmark that measures the memory used by the largest fleet's state. */
    public static final String STATE_SIZE = "state-size";

    private static final int MAX_ITERATIONS = 100;
    private static final int MAX_ITERATION_MS = 60_000;

    public BenchSettings {
        if (sizes.isEmpty()) {
            throw new IllegalArgumentException("at least one size is needed");
        }
        for (final int size : sizes) {
            if (size < FleetPlan.MIN_SANDBOXES || size > FleetPlan.MAX_SANDBOXES) {
                throw new IllegalArgumentException(
                        String.format(
                                "size %s out of %s to %s",
                                size, FleetPlan.MIN_SANDBOXES, FleetPlan.MAX_SANDBOXES));
            }
        }
        for (final String name : benchmarks) {
            checkName(name);
        }
        check("warm-up iterations", warmUpIterations, 0, MAX_ITERATIONS);
        check("iterations", iterations, 1, MAX_ITERATIONS);
        check("iteration time in ms", iterationMs, 1, MAX_ITERATION_MS);
        check("repetitions", repetitions, 1, MAX_ITERATIONS);
        sizes = List.copyOf(new LinkedHashSet<>(sizes));
        benchmarks = List.copyOf(new LinkedHashSet<>(benchmarks));
    }

    /** Parses a list of sizes such as {@code 1000,10k,1m}. */
    public static List<Integer> sizes(final String text) {
        return items(text).map(BenchSettings::size).toList();
    }

    /** Parses a comma-separated list of benchmark names; null selects all. */
    public static List<String> benchmarks(final String text) {
        return text == null ? names() : items(text).distinct().toList();
    }

    private static Stream<String> items(final String text) {
        return Stream.of(text.split(",", -1)).map(String::strip);
    }

    /** Returns the names of all benchmarks. */
    public static List<String> names() {
        final List<String> names = new ArrayList<>(HeartBenchmark.names());
        names.add(STORMS);
        names.add(STATE_SIZE);
        return names;
    }

    private static void checkName(final String name) {
        if (!names().contains(name)) {
            throw new IllegalArgumentException(
                    "no benchmark '" + name + "'; there are " + String.join(", ", names()));
        }
    }

    public int largest() {
        return sizes.stream().mapToInt(Integer::intValue).max().orElseThrow();
    }

    private static int size(final String text) {
        final String lower = text.toLowerCase(java.util.Locale.ROOT);
        final int factor = lower.endsWith("k") ? 1_000 : lower.endsWith("m") ? 1_000_000 : 1;
        final String digits = factor == 1 ? lower : lower.substring(0, lower.length() - 1);
        try {
            return Math.multiplyExact(Integer.parseInt(digits), factor);
        } catch (final ArithmeticException | NumberFormatException ex) {
            throw new IllegalArgumentException("'" + text + "' is not a size like 1000 or 10k", ex);
        }
    }

    private static void check(final String what, final int value, final int least, final int most) {
        if (value < least || value > most) {
            throw new IllegalArgumentException(
                    what + " " + value + " out of " + least + " to " + most);
        }
    }
}
