package io.berth.placement.state;

/**
 * A tournament tree over worker positions, for finding a worker that fits without a full scan. Each
 * inner node holds the maximum free memory and the union of labels and zones of the open workers
 * below it. Derived from the tables and rebuilt after a snapshot is loaded.
 */
public final class CapacityIndex {
    /** The mask of all zones. */
    public static final long ALL_ZONES = -1L;

    static final int NONE = -1;

    private static final int FIRST_LEAVES = 16;

    /** Decides whether a search accepts a worker that has enough capacity. */
    @FunctionalInterface
    public interface Filter {
        boolean accepts(int position);
    }

    private int leaves = FIRST_LEAVES;
    private int[] mostMb = closed(FIRST_LEAVES);
    private long[] labels = new long[2 * FIRST_LEAVES];
    private long[] zones = new long[2 * FIRST_LEAVES];
    private long growths;
    private int visited;

    /** Number of positions in use. */
    private int positions;

    /** The smallest power of two, at least FIRST_LEAVES, that covers the positions in use. */
    private int span = FIRST_LEAVES;

    private Filter filter;
    private int wantedMb;
    private long wantedLabels;
    private long wantedZones;
    private int bestPosition;
    private int bestMb;

    private static int[] closed(final int leaves) {
        final int[] mostMb = new int[2 * leaves];
        java.util.Arrays.fill(mostMb, NONE);
        return mostMb;
    }

    /** Sets a position's capacity, growing the tree if necessary. -1 MB marks it as closed. */
    void set(final int position, final int freeMb, final long ofLabels, final int ofZone) {
        while (position >= leaves) {
            grow();
        }
        if (position >= positions) {
            use(position + 1);
        }
        final long zoneBit = freeMb < 0 ? 0 : 1L << ofZone;
        final long labelBits = freeMb < 0 ? 0 : ofLabels;
        int node = leaves + position;
        if (mostMb[node] == freeMb && labels[node] == labelBits && zones[node] == zoneBit) {
            return;
        }
        final boolean isOther = labels[node] != labelBits || zones[node] != zoneBit;
        if (freeMb > mostMb[node] || (freeMb >= 0 && isOther)) {
            growths++;
        }
        mostMb[node] = freeMb;
        labels[node] = labelBits;
        zones[node] = zoneBit;
        for (node >>= 1; node > 0 && join(node); node >>= 1) {
            // Propagate upwards until a node is unchanged.
        }
    }

    /** Closes and removes all positions starting at {@code from}. */
    void cut(final int from) {
        while (positions > from) {
            set(positions - 1, NONE, 0, 0);
            use(positions - 1);
        }
    }

    /**
     * Limits searches to the subtree in use. Searches count against the step budget, so they must
     * cost the same in a tree that was rebuilt from a snapshot.
     */
    private void use(final int count) {
        positions = count;
        span = FIRST_LEAVES;
        while (span < count) {
            span <<= 1;
        }
    }

    /** Recomputes a node from its two children and returns whether it changed. */
    private boolean join(final int node) {
        final int left = node << 1;
        final int right = left + 1;
        final int most = mostMb[left] > mostMb[right] ? mostMb[left] : mostMb[right];
        final long labelBits = labels[left] | labels[right];
        final long zoneBits = zones[left] | zones[right];
        final boolean isChanged =
                mostMb[node] != most || labels[node] != labelBits || zones[node] != zoneBits;
        mostMb[node] = most;
        labels[node] = labelBits;
        zones[node] = zoneBits;
        return isChanged;
    }

    private void grow() {
        final int[] oldMostMb = mostMb;
        final long[] oldLabels = labels;
        final long[] oldZones = zones;
        final int old = leaves;
        leaves = 2 * old;
        mostMb = closed(leaves);
        labels = new long[2 * leaves];
        zones = new long[2 * leaves];
        System.arraycopy(oldMostMb, old, mostMb, leaves, old);
        System.arraycopy(oldLabels, old, labels, leaves, old);
        System.arraycopy(oldZones, old, zones, leaves, old);
        for (int node = leaves - 1; node > 0; node--) {
            join(node);
        }
    }

    /** Returns the free memory at the position, or -1 if it is closed. */
    public int freeMb(final int position) {
        return mostMb[leaves + position];
    }

    /** Returns the most free memory on any open worker, or -1 if none is open. */
    public int mostFreeMb() {
        return mostMb[1];
    }

    /** Returns a count of capacity gains. While it is unchanged, a failed search stays failed. */
    public long growths() {
        return growths;
    }

    /** Returns and resets the number of nodes that searches have visited. */
    public int takeVisited() {
        final int taken = visited;
        visited = 0;
        return taken;
    }

    /** Returns the mask of the open workers' zones. */
    public long zones() {
        return zones[1];
    }

    /**
     * Returns the first accepted position with enough memory, all these labels and one of these
     * zones, searching from {@code from} and wrapping around, or -1.
     */
    public int next(
            final int from,
            final int neededMb,
            final long labelBits,
            final long zoneBits,
            final Filter accepted) {
        want(neededMb, labelBits, zoneBits, accepted);
        final int top = leaves / span;
        final int after = find(top, 0, span, from, span);
        return after != NONE || from == 0 ? after : find(top, 0, span, 0, from);
    }

    private void want(
            final int neededMb, final long labelBits, final long zoneBits, final Filter accepted) {
        wantedMb = neededMb;
        wantedLabels = labelBits;
        wantedZones = zoneBits;
        filter = accepted;
    }

    private boolean isPossible(final int node) {
        return mostMb[node] >= wantedMb
                && (zones[node] & wantedZones) != 0
                && (labels[node] & wantedLabels) == wantedLabels;
    }

    private int find(
            final int node, final int first, final int size, final int from, final int until) {
        visited++;
        if (first + size <= from || first >= until || !isPossible(node)) {
            return NONE;
        }
        if (size == 1) {
            return filter.accepts(first) ? first : NONE;
        }
        final int half = size >> 1;
        final int left = find(node << 1, first, half, from, until);
        return left != NONE ? left : find((node << 1) + 1, first + half, half, from, until);
    }

    /** Like {@link #next}, but returns the first match with the most free memory, or -1. */
    public int mostFree(
            final int neededMb, final long labelBits, final long zoneBits, final Filter accepted) {
        want(neededMb, labelBits, zoneBits, accepted);
        bestPosition = NONE;
        bestMb = NONE;
        findMostFree(leaves / span, 0, span);
        return bestPosition;
    }

    private void findMostFree(final int node, final int first, final int size) {
        visited++;
        final boolean isBeaten =
                mostMb[node] < bestMb || (mostMb[node] == bestMb && first > bestPosition);
        if (isBeaten || !isPossible(node)) {
            return;
        }
        if (size == 1) {
            if (filter.accepts(first)) {
                bestMb = mostMb[node];
                bestPosition = first;
            }
            return;
        }
        final int half = size >> 1;
        final int left = node << 1;
        final int right = left + 1;
        if (mostMb[left] >= mostMb[right]) {
            findMostFree(left, first, half);
            findMostFree(right, first + half, half);
        } else {
            findMostFree(right, first + half, half);
            findMostFree(left, first, half);
        }
    }
}
