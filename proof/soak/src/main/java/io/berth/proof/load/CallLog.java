package io.berth.proof.load;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Collects the finished calls of a load for later queries. Thread safe. */
public final class CallLog implements Consumer<LoadCall> {
    private final List<LoadCall> calls = new ArrayList<>();

    @Override
    public synchronized void accept(final LoadCall call) {
        calls.add(call);
    }

    /** Returns the matching calls in the order in which they finished. */
    public synchronized List<LoadCall> where(final Predicate<LoadCall> wanted) {
        return calls.stream().filter(wanted).toList();
    }

    public List<LoadCall> all() {
        return where(call -> true);
    }

    /** Counts the calls by outcome. */
    public static Map<String, Long> ends(final List<LoadCall> calls) {
        return calls.stream()
                .collect(
                        Collectors.groupingBy(
                                LoadCall::endText, TreeMap::new, Collectors.counting()));
    }

    /** Returns the counts and latencies of the matching calls. */
    public LoadTally tally(final Predicate<LoadCall> wanted) {
        final LoadTally tally = new LoadTally();
        where(wanted).forEach(tally);
        return tally;
    }

    /** Returns {@link PlacementGap#longestNs} for these calls, in milliseconds. */
    public long longestGapMs(final long fromNs, final long toNs) {
        final PlacementGap gap = new PlacementGap();
        all().forEach(gap);
        return TimeUnit.NANOSECONDS.toMillis(gap.longestNs(fromNs, toNs));
    }
}
