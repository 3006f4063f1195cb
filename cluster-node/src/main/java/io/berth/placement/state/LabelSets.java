package io.berth.placement.state;

import java.util.Arrays;

/**
 * The distinct pairs of labels and memory that some workers offer, with a worker count each.
 * Derived from the tables.
 */
final class LabelSets {
    private static final int FIRST_LENGTH = 8;

    private long[] sets = new long[FIRST_LENGTH];
    private int[] memoriesMb = new int[FIRST_LENGTH];
    private int[] workers = new int[FIRST_LENGTH];
    private int size;

    // What each worker is counted with, by its index.
    private long[] offeredLabels = new long[FIRST_LENGTH];
    private int[] offeredMb = new int[FIRST_LENGTH];

    /**
     * Replaces what a worker offers. A worker without labels is not counted.
     *
     * @return whether this withdrew an earlier offer.
     */
    boolean offer(final int worker, final long labels, final int memoryMb) {
        if (worker >= offeredLabels.length) {
            if (labels == 0) {
                return false;
            }
            offeredLabels = Arrays.copyOf(offeredLabels, 2 * worker);
            offeredMb = Arrays.copyOf(offeredMb, 2 * worker);
        }
        final long before = offeredLabels[worker];
        if (before == labels && offeredMb[worker] == memoryMb) {
            return false;
        }
        remove(before, offeredMb[worker]);
        add(labels, memoryMb);
        offeredLabels[worker] = labels;
        offeredMb[worker] = memoryMb;
        return before != 0;
    }

    private void add(final long labels, final int memoryMb) {
        if (labels == 0) {
            return;
        }
        final int at = find(labels, memoryMb);
        if (at == size) {
            if (size == sets.length) {
                sets = Arrays.copyOf(sets, 2 * size);
                memoriesMb = Arrays.copyOf(memoriesMb, 2 * size);
                workers = Arrays.copyOf(workers, 2 * size);
            }
            sets[at] = labels;
            memoriesMb[at] = memoryMb;
            workers[at] = 0;
            size++;
        }
        workers[at]++;
    }

    private void remove(final long labels, final int memoryMb) {
        if (labels == 0) {
            return;
        }
        final int at = find(labels, memoryMb);
        workers[at]--;
        if (workers[at] == 0) {
            size--;
            sets[at] = sets[size];
            memoriesMb[at] = memoriesMb[size];
            workers[at] = workers[size];
        }
    }

    private int find(final long labels, final int memoryMb) {
        int at = 0;
        while (at < size && (sets[at] != labels || memoriesMb[at] != memoryMb)) {
            at++;
        }
        return at;
    }

    /** Returns whether any one worker offers all these labels and at least this much memory. */
    boolean isCovered(final long labels, final int memoryMb) {
        for (int at = 0; at < size; at++) {
            if ((sets[at] & labels) == labels && memoriesMb[at] >= memoryMb) {
                return true;
            }
        }
        return false;
    }
}
