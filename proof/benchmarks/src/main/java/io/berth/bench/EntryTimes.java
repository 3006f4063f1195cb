package io.berth.bench;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.function.LongSupplier;

/**
 * Records the time to apply each log entry of a {@link Storm}. Repetitions run on identical fleets,
 * so the minimum for each entry is its true cost and the rest is noise. For slow entries only this
 * thread's CPU time counts, which excludes preemption.
 */
final class EntryTimes {
    private static final int FIRST_LENGTH = 1 << 16;
    private static final double PER_CENT = 100.0;

    /** The duration above which the thread was probably preempted, so CPU time is used instead. */
    private static final long LONG_NS = 20_000;

    private final LongSupplier clock;
    private final LongSupplier processorClock;
    private long[] leastNs = new long[FIRST_LENGTH];
    private String[] kinds = new String[FIRST_LENGTH];
    private int known;
    private int entries;
    private long beganNs;
    private long cpuBeganNs;
    private long worstNs;

    EntryTimes() {
        this(
                System::nanoTime,
                ((ThreadMXBean) ManagementFactory.getThreadMXBean())::getCurrentThreadCpuTime);
    }

    /** Takes a wall clock and a thread CPU clock, both in nanoseconds. */
    EntryTimes(final LongSupplier clock, final LongSupplier processorClock) {
        this.clock = clock;
        this.processorClock = processorClock;
        Arrays.fill(leastNs, Long.MAX_VALUE);
    }

    /** Starts the next repetition of the storm. */
    void restart() {
        entries = 0;
    }

    /** Preallocates the arrays for {@code count} entries, so they do not grow during a run. */
    void reserve(final int count) {
        if (count > leastNs.length) {
            final int length = leastNs.length;
            leastNs = Arrays.copyOf(leastNs, count);
            kinds = Arrays.copyOf(kinds, count);
            Arrays.fill(leastNs, length, count, Long.MAX_VALUE);
        }
    }

    void begin() {
        cpuBeganNs = processorClock.getAsLong();
        beganNs = clock.getAsLong();
    }

    void end(final String kind) {
        final long passedNs = clock.getAsLong() - beganNs;
        worstNs = Math.max(worstNs, passedNs);
        final long tookNs =
                passedNs < LONG_NS
                        ? passedNs
                        : Math.min(passedNs, processorClock.getAsLong() - cpuBeganNs);
        if (entries == leastNs.length) {
            reserve(2 * entries);
        }
        if (tookNs < leastNs[entries]) {
            leastNs[entries] = tookNs;
        }
        kinds[entries] = kind;
        entries++;
        known = Math.max(known, entries);
    }

    int entries() {
        return known;
    }

    /** Returns the longest wall-clock time of any entry in any repetition, including noise. */
    long worstNs() {
        return worstNs;
    }

    /** Returns the index of the entry with the highest minimum time. */
    int longest() {
        int longest = 0;
        for (int i = 1; i < known; i++) {
            if (leastNs[i] > leastNs[longest]) {
                longest = i;
            }
        }
        return longest;
    }

    long leastNs(final int entry) {
        return leastNs[entry];
    }

    String kind(final int entry) {
        return kinds[entry];
    }

    /** Returns the number of entries whose minimum time exceeds {@code ns}. */
    int longerThan(final long ns) {
        return (int) Arrays.stream(leastNs, 0, known).filter(least -> least > ns).count();
    }

    /** Returns the storm's total cost: the sum of all entries' minimum times. */
    long totalNs() {
        return Arrays.stream(leastNs, 0, known).sum();
    }

    /** Returns a percentile (0 to 100) of the entries' minimum times. */
    long percentileNs(final double percentile) {
        if (known == 0) {
            return 0;
        }
        final long[] sorted = Arrays.copyOf(leastNs, known);
        Arrays.sort(sorted);
        final int at = (int) Math.ceil(percentile / PER_CENT * known) - 1;
        return sorted[Math.max(0, at)];
    }
}
