package io.berth.proof.load;

import java.util.Arrays;
import java.util.function.Consumer;

/**
 * Finds the longest time in which calls waited but none was placed, which is how clients experience
 * a failover. Only finished calls count. Thread safe.
 *
 * <p>Memory grows with every call, so a long run must call {@link #forgetBefore} periodically.
 */
public final class PlacementGap implements Consumer<LoadCall> {
    private static final int FIRST_SIZE = 1_024;

    private long[] askedNs = new long[FIRST_SIZE];
    private long[] placedNs = new long[FIRST_SIZE];
    private long[] endedNs = new long[FIRST_SIZE];
    private int size;

    /**
     * A period in which calls waited but none was placed.
     *
     * @param fromNs the later of the previous placement and the time when a call started waiting.
     * @param toNs the next placement, or the time when no call was waiting any more.
     */
    public record Gap(long fromNs, long toNs) {
        public long ns() {
            return toNs - fromNs;
        }
    }

    /**
     * Records a finished call. Times are {@link System#nanoTime()} values.
     *
     * @param asked the intended start.
     * @param placed the first placement, or {@link LoadCall#NEVER} if it waited until it ended.
     */
    public synchronized void record(final long asked, final long placed, final long ended) {
        if (size == askedNs.length) {
            askedNs = Arrays.copyOf(askedNs, 2 * size);
            placedNs = Arrays.copyOf(placedNs, 2 * size);
            endedNs = Arrays.copyOf(endedNs, 2 * size);
        }
        askedNs[size] = asked;
        placedNs[size] = placed;
        endedNs[size] = ended;
        size++;
    }

    @Override
    public void accept(final LoadCall call) {
        record(call.startNs(), call.placedNs(), call.endNs());
    }

    /** Replaces {@link #accept} to measure gaps between results instead of placements. */
    public void acceptResult(final LoadCall call) {
        record(call.startNs(), call.isOk() ? call.endNs() : LoadCall.NEVER, call.endNs());
    }

    /** Discards the calls that stopped waiting for a placement before {@code ns}. */
    public synchronized void forgetBefore(final long ns) {
        int kept = 0;
        for (int i = 0; i < size; i++) {
            if (waitedUntil(i) >= ns) {
                askedNs[kept] = askedNs[i];
                placedNs[kept] = placedNs[i];
                endedNs[kept] = endedNs[i];
                kept++;
            }
        }
        size = kept;
    }

    public synchronized int size() {
        return size;
    }

    /** Returns the length of the longest {@link Gap} that overlaps the window. */
    public long longestNs(final long fromNs, final long toNs) {
        return longest(fromNs, toNs).ns();
    }

    /** Returns the longest gap that overlaps the window, or a gap of length 0 if there is none. */
    public synchronized Gap longest(final long fromNs, final long toNs) {
        final long[] asks = Arrays.copyOf(askedNs, size);
        final long[] waits = new long[size];
        final long[] placements = new long[size];
        int placed = 0;
        for (int i = 0; i < size; i++) {
            waits[i] = waitedUntil(i);
            if (placedNs[i] != LoadCall.NEVER) {
                placements[placed++] = placedNs[i];
            }
        }
        Arrays.sort(asks);
        Arrays.sort(waits);
        Arrays.sort(placements, 0, placed);
        return longest(asks, waits, placements, placed, fromNs, toNs);
    }

    /**
     * Scans the sorted ends of the waits. If the i-th earliest request comes after the first i
     * waits have ended, no call was waiting in between, so a new gap starts at that request.
     */
    private static Gap longest(
            final long[] asks,
            final long[] waits,
            final long[] placements,
            final int placed,
            final long fromNs,
            final long toNs) {
        Gap longest = new Gap(fromNs, fromNs);
        long since = Long.MIN_VALUE;
        int nextPlacement = 0;
        for (int i = 0; i < waits.length; i++) {
            if (i == 0 || asks[i] > waits[i - 1]) {
                since = asks[i];
            }
            final long now = waits[i];
            if (since < toNs && now > fromNs && now - since > longest.ns()) {
                longest = new Gap(since, now);
            }
            while (nextPlacement < placed && placements[nextPlacement] <= now) {
                since = Math.max(since, placements[nextPlacement]);
                nextPlacement++;
            }
        }
        return longest;
    }

    private long waitedUntil(final int i) {
        return placedNs[i] == LoadCall.NEVER ? endedNs[i] : placedNs[i];
    }
}
