package io.berth.bench;

import io.berth.wire.Drafts;
import java.util.Map;

/**
 * The time taken to apply a storm's log entries. All figures except {@code worstNs} use each
 * entry's minimum time over the repetitions.
 *
 * @param sandboxes the size of the fleet.
 * @param entries the number of log entries in the storm.
 * @param longestKind the command type of the slowest entry.
 * @param longestAt the index of the slowest entry, from 0.
 * @param overOneMs the number of entries that take more than a millisecond.
 * @param worstNs the longest time of any entry in any repetition, including noise.
 */
public record StormResult(
        String name,
        int sandboxes,
        int entries,
        long totalNs,
        long p50Ns,
        long p99Ns,
        long longestNs,
        String longestKind,
        int longestAt,
        int overOneMs,
        long worstNs) {
    private static final double MEDIAN = 50;
    private static final double P99 = 99;
    private static final long ONE_MS = 1_000_000;

    static StormResult of(final String name, final int sandboxes, final EntryTimes times) {
        final int longest = times.longest();
        return new StormResult(
                name,
                sandboxes,
                times.entries(),
                times.totalNs(),
                times.percentileNs(MEDIAN),
                times.percentileNs(P99),
                times.leastNs(longest),
                times.kind(longest),
                longest,
                times.longerThan(ONE_MS),
                times.worstNs());
    }

    /** Returns the fields for the JSON report. */
    public Map<String, Object> toMap() {
        return Drafts.values(this);
    }
}
