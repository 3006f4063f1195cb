package io.berth.worker.repeat;

import java.util.Arrays;
import org.agrona.collections.Long2LongHashMap;

/** A bounded map from recent requests to numbers. It evicts the oldest generation when full. */
final class RecentRequests {
    static final long MISSING = Long.MIN_VALUE;

    private static final float LOAD = 0.75f;

    private final Long2LongHashMap[] generations;
    private final long[] writtenNs;
    private final int each;
    private int newest;
    private boolean hasForgotten;
    private long forgottenNs;

    /**
     * @param each the number of requests per generation.
     */
    RecentRequests(final int count, final int each) {
        this.each = each;
        generations = new Long2LongHashMap[count];
        writtenNs = new long[count];
        Arrays.setAll(generations, i -> new Long2LongHashMap(8, LOAD, MISSING));
    }

    void put(final long nowNs, final long request, final long value) {
        if (generations[newest].size() == each) {
            newest = (newest + 1) % generations.length;
            hasForgotten = !generations[newest].isEmpty();
            forgottenNs = writtenNs[newest];
            generations[newest].clear();
        }
        generations[newest].put(request, value);
        writtenNs[newest] = nowNs;
    }

    long get(final long request) {
        long value = MISSING;
        for (int age = 0; age < generations.length && value == MISSING; age++) {
            value = generations[Math.floorMod(newest - age, generations.length)].get(request);
        }
        return value;
    }

    /** Whether no entry from the last {@code backNs} nanoseconds has been evicted. */
    boolean reaches(final long nowNs, final long backNs) {
        return !hasForgotten || nowNs - forgottenNs > backNs;
    }
}
