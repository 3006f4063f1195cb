package io.berth.bench.latency;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The duration and repetitions of a side-by-side benchmark.
 *
 * @param rounds the number of turns that each subject gets in each mode, 5 to 1,000.
 * @param sliceNs the measured length of a turn, 20 ms to 60 s.
 * @param runInNs the unmeasured load before each turn, to recover from the pause; 0 to 10 s.
 * @param longestWarmUpNs the warm-up limit per subject and mode, 0 to 10 minutes. Open loops use a
 *     third of it.
 * @param window the number of outstanding operations in window mode, 64 to 256.
 * @param percents the open-loop rates, each 1 to 100 percent of the reference's peak throughput.
 */
public record LatencyPlan(
        int rounds,
        long sliceNs,
        long runInNs,
        long longestWarmUpNs,
        int window,
        List<Integer> percents) {
    /** The minimum number of rounds for a 90 % confidence interval. */
    public static final int LEAST_ROUNDS = 5;

    /** The default number of rounds. */
    public static final int ROUNDS = 20;

    private static final long MS = TimeUnit.MILLISECONDS.toNanos(1);

    public LatencyPlan {
        check("rounds", rounds, LEAST_ROUNDS, 1_000);
        check("the length of a turn in ms", sliceNs / MS, 20, 60_000);
        check("the run-in in ms", runInNs / MS, 0, 10_000);
        check("the warm-up in ms", longestWarmUpNs / MS, 0, 600_000);
        check("the window", window, 64, 256);
        for (final int percent : percents) {
            check("a rate in percent", percent, 1, 100);
        }
        percents = List.copyOf(percents);
    }

    private static void check(
            final String what, final long value, final long least, final long most) {
        if (value < least || value > most) {
            throw new IllegalArgumentException(
                    what + " must be " + least + " to " + most + ", not " + value);
        }
    }

    /** Returns the loads of one round, in order. Each lasts one turn. */
    public List<Load> loads(final double referencePerS) {
        final List<Load> loads = new ArrayList<>();
        loads.add(Load.closed(sliceNs));
        for (final int percent : percents) {
            loads.add(Load.open(rate(referencePerS, percent), sliceNs));
        }
        loads.add(Load.window(window, sliceNs));
        return loads;
    }

    /** Returns a percentage of the reference rate, rounded to three significant digits. */
    static long rate(final double referencePerS, final int percent) {
        final double rate = Math.max(1, referencePerS * percent / 100);
        final double step = Math.pow(10, Math.max(0, Math.floor(Math.log10(rate)) - 2));
        return Math.round(rate / step) * (long) step;
    }
}
