package io.berth.placement.state;

/**
 * Counts pairs of 20-bit indices in about five bytes per pair. A bijective mix of the pair's 40
 * bits selects one of 1,024 small hash tables, so an entry needs only 30 key bits and a 2-bit
 * count. Larger counts overflow into {@link PairCounts}. No update rehashes more than one table.
 */
final class DensePairCounts {
    private static final int INDEX_BITS = 20;
    private static final int PAIR_BITS = 2 * INDEX_BITS;
    private static final long PAIR_MASK = (1L << PAIR_BITS) - 1;
    private static final int PART_BITS = 10;
    private static final int REST_BITS = PAIR_BITS - PART_BITS;
    private static final int REST_MASK = (1 << REST_BITS) - 1;
    private static final int COUNT_BITS = 2;
    private static final int COUNT_MASK = (1 << COUNT_BITS) - 1;

    /** The saturated 2-bit count; any excess is kept in {@link #many}. */
    private static final int MANY = 3;

    private static final long FIRST_FACTOR = 0x9E3779B97FL;
    private static final long SECOND_FACTOR = 0xBF58476D1DL;
    private static final int HALF_SHIFT = 20;
    private static final int SECOND_SHIFT = 23;

    private static final int FIRST_LENGTH = 8;

    /** Tables are at most seven eighths full, and grow by a quarter. */
    private static final int FULL_OF_EIGHT = 7;

    /** The hash tables. An entry is 30 key bits followed by the count, or 0 if free. */
    private final int[][] parts = new int[1 << PART_BITS][];

    private final int[] sizes = new int[1 << PART_BITS];
    private final PairCounts many = new PairCounts();

    /** Returns the pair's count. */
    int get(final int a, final int b) {
        final long mixed = mix(a, b);
        final int[] part = parts[partOf(mixed)];
        if (part == null) {
            return 0;
        }
        final int count = part[find(part, restOf(mixed))] & COUNT_MASK;
        return count < MANY ? count : MANY + many.get(a, b);
    }

    void add(final int a, final int b) {
        final long mixed = mix(a, b);
        final int number = partOf(mixed);
        if (parts[number] == null) {
            parts[number] = new int[FIRST_LENGTH];
        }
        final int[] part = parts[number];
        final int at = find(part, restOf(mixed));
        if (part[at] == 0) {
            part[at] = restOf(mixed) << COUNT_BITS | 1;
            sizes[number]++;
            if (sizes[number] * 8 > part.length * FULL_OF_EIGHT) {
                grow(number);
            }
        } else if ((part[at] & COUNT_MASK) < MANY) {
            part[at]++;
        } else {
            many.add(a, b);
        }
    }

    /** Undoes one {@link #add} of the pair. */
    void remove(final int a, final int b) {
        final long mixed = mix(a, b);
        final int number = partOf(mixed);
        final int[] part = parts[number];
        final int at = find(part, restOf(mixed));
        if ((part[at] & COUNT_MASK) == MANY && many.get(a, b) > 0) {
            many.remove(a, b);
            return;
        }
        part[at]--;
        if ((part[at] & COUNT_MASK) == 0) {
            part[at] = 0;
            sizes[number]--;
            closeGap(part, at);
        }
    }

    /** Mixes the pair bijectively: odd multipliers and xor-shifts are invertible on 40 bits. */
    private static long mix(final int a, final int b) {
        long pair = (long) a << INDEX_BITS | b;
        pair = (pair ^ pair >>> HALF_SHIFT) * FIRST_FACTOR & PAIR_MASK;
        pair = (pair ^ pair >>> SECOND_SHIFT) * SECOND_FACTOR & PAIR_MASK;
        return pair ^ pair >>> HALF_SHIFT;
    }

    private static int partOf(final long mixed) {
        return (int) (mixed >>> REST_BITS);
    }

    private static int restOf(final long mixed) {
        return (int) mixed & REST_MASK;
    }

    private static int homeOf(final int rest, final int length) {
        return (int) ((long) rest * length >>> REST_BITS);
    }

    /** Returns the pair's position, or the free position where it would be inserted. */
    private static int find(final int[] part, final int rest) {
        int at = homeOf(rest, part.length);
        while (part[at] != 0 && part[at] >>> COUNT_BITS != rest) {
            at = at + 1 == part.length ? 0 : at + 1;
        }
        return at;
    }

    /** Shifts later entries of the probe sequence back into a freed position. */
    private static void closeGap(final int[] part, final int freed) {
        final int length = part.length;
        int gap = freed;
        int at = gap + 1 == length ? 0 : gap + 1;
        while (part[at] != 0) {
            final int home = homeOf(part[at] >>> COUNT_BITS, length);
            if (distance(home, at, length) >= distance(gap, at, length)) {
                part[gap] = part[at];
                part[at] = 0;
                gap = at;
            }
            at = at + 1 == length ? 0 : at + 1;
        }
    }

    private static int distance(final int from, final int to, final int length) {
        return to >= from ? to - from : to - from + length;
    }

    private void grow(final int number) {
        final int[] old = parts[number];
        final int[] part = new int[old.length + (old.length >> 2)];
        for (final int entry : old) {
            if (entry != 0) {
                part[find(part, entry >>> COUNT_BITS)] = entry;
            }
        }
        parts[number] = part;
    }
}
