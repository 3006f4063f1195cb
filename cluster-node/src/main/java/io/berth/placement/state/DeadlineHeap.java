package io.berth.placement.state;

import io.berth.wire.SplitMix;
import java.util.Arrays;

/**
 * A chunked 4-ary heap of one table's deadlines, at most one per record, ordered by (key, index).
 *
 * <p>Postponing a deadline only writes the row; the stale heap key is corrected when it reaches the
 * top. The keys are part of the state, because the cluster timer follows the smallest. Their layout
 * in the heap is not, as it does not affect the order of removal.
 */
public final class DeadlineHeap {
    /** The column value of a record without a deadline. */
    static final long NEVER = 0;

    private static final int CHUNK_BITS = 12;
    private static final int CHUNK_MASK = (1 << CHUNK_BITS) - 1;
    private static final int FIRST_LENGTH = 16;
    private static final int CHILDREN_BITS = 2;
    private static final int CHILDREN = 1 << CHILDREN_BITS;

    private final RecordTable table;
    private final LongColumn column;
    private final IntColumn placeColumn;
    private long[][] keys = {new long[FIRST_LENGTH]};
    private int[][] owners = {new int[FIRST_LENGTH]};

    private int size;

    /** Creates a heap. {@code placeColumn} is a derived index column for heap positions. */
    public DeadlineHeap(
            final RecordTable table, final LongColumn column, final IntColumn placeColumn) {
        this.table = table;
        this.column = column;
        this.placeColumn = placeColumn;
    }

    int size() {
        return size;
    }

    /** Returns the smallest key, or {@link Long#MAX_VALUE} if the heap is empty. */
    long firstKey() {
        return size == 0 ? Long.MAX_VALUE : keys[0][0];
    }

    int firstOwner() {
        return owners[0][0];
    }

    long deadlineNs(final int owner) {
        return table.get(owner, column);
    }

    /** Returns the heap key of the record's deadline, or {@link #NEVER} if it has none. */
    public long keyOf(final int owner) {
        return deadlineNs(owner) == NEVER ? NEVER : keyAt(placeOf(owner));
    }

    public boolean isLive(final int owner) {
        return table.isLive(owner);
    }

    /** Returns an exclusive upper bound on the indices of records with deadlines. */
    public int highWater() {
        return table.highWater();
    }

    /** Sets or moves the deadline of a record. */
    void set(final int owner, final long atNs) {
        final long deadlineNs = atNs <= NEVER ? NEVER + 1 : atNs;
        final long before = table.get(owner, column);
        table.set(owner, column, deadlineNs);
        if (before == NEVER) {
            ensure(size);
            size++;
            siftUp(size - 1, deadlineNs, owner);
        } else if (deadlineNs < before) {
            final int at = placeOf(owner);
            if (deadlineNs < keyAt(at)) {
                siftUp(at, deadlineNs, owner);
            }
        }
    }

    void cancel(final int owner) {
        if (table.get(owner, column) != NEVER) {
            table.set(owner, column, NEVER);
            remove(placeOf(owner));
        }
    }

    /** Removes the top and returns true, or corrects its stale key and returns false. */
    boolean takeFirst() {
        final int owner = firstOwner();
        final long deadlineNs = table.get(owner, column);
        if (deadlineNs == keys[0][0]) {
            table.set(owner, column, NEVER);
            remove(0);
            return true;
        }
        siftDown(0, deadlineNs, owner);
        return false;
    }

    private void remove(final int at) {
        size--;
        if (at == size) {
            return;
        }
        final long key = keyAt(size);
        final int owner = ownerAt(size);
        if (at > 0 && isBefore(key, owner, (at - 1) >> CHILDREN_BITS)) {
            siftUp(at, key, owner);
        } else {
            siftDown(at, key, owner);
        }
    }

    private void siftUp(final int from, final long key, final int owner) {
        int at = from;
        while (at > 0) {
            final int parent = (at - 1) >> CHILDREN_BITS;
            if (!isBefore(key, owner, parent)) {
                break;
            }
            put(at, keyAt(parent), ownerAt(parent));
            at = parent;
        }
        put(at, key, owner);
    }

    private void siftDown(final int from, final long key, final int owner) {
        int at = from;
        while (true) {
            final int child = leastChild(at);
            if (child == RecordTable.NONE || isBefore(key, owner, child)) {
                break;
            }
            put(at, keyAt(child), ownerAt(child));
            at = child;
        }
        put(at, key, owner);
    }

    private int leastChild(final int at) {
        final int first = (at << CHILDREN_BITS) + 1;
        if (first >= size) {
            return RecordTable.NONE;
        }
        final int end = first + CHILDREN < size ? first + CHILDREN : size;
        int least = first;
        for (int child = first + 1; child < end; child++) {
            if (isBefore(keyAt(child), ownerAt(child), least)) {
                least = child;
            }
        }
        return least;
    }

    private boolean isBefore(final long key, final int owner, final int at) {
        final long other = keyAt(at);
        return key < other || (key == other && owner < ownerAt(at));
    }

    private void put(final int at, final long key, final int owner) {
        keys[at >> CHUNK_BITS][at & CHUNK_MASK] = key;
        owners[at >> CHUNK_BITS][at & CHUNK_MASK] = owner;
        table.set(owner, placeColumn, at);
    }

    // ---- snapshots and checks: heap positions, 0 to size - 1

    long keyAt(final int at) {
        return keys[at >> CHUNK_BITS][at & CHUNK_MASK];
    }

    int ownerAt(final int at) {
        return owners[at >> CHUNK_BITS][at & CHUNK_MASK];
    }

    int placeOf(final int owner) {
        return table.get(owner, placeColumn);
    }

    /** Appends an entry from a snapshot. Returns false if it is invalid or breaks heap order. */
    boolean restore(final int owner, final long key, final long deadlineNs) {
        if (!table.isLive(owner)
                || table.get(owner, column) != NEVER
                || deadlineNs <= NEVER
                || key > deadlineNs
                || (size > 0 && isBefore(key, owner, (size - 1) >> CHILDREN_BITS))) {
            return false;
        }
        table.set(owner, column, deadlineNs);
        ensure(size);
        put(size, key, owner);
        size++;
        return true;
    }

    /** Makes room for the entries of another heap. */
    void reserveFor(final DeadlineHeap original) {
        for (int first = 0; first < original.size; first += CHUNK_MASK + 1) {
            ensure(Math.min(first + CHUNK_MASK, original.size - 1));
        }
    }

    /** Overwrites the entries with those of another heap, but not the table's rows. */
    void copyFrom(final DeadlineHeap original) {
        reserveFor(original);
        size = original.size;
        for (int first = 0; first < size; first += CHUNK_MASK + 1) {
            final int chunk = first >> CHUNK_BITS;
            final int count = Math.min(CHUNK_MASK + 1, size - first);
            System.arraycopy(original.keys[chunk], 0, keys[chunk], 0, count);
            System.arraycopy(original.owners[chunk], 0, owners[chunk], 0, count);
        }
    }

    /** Returns an order-independent hash of keys and indices. The rows hold the deadlines. */
    long digest() {
        long sum = size;
        for (int i = 0; i < size; i++) {
            sum += SplitMix.mix(keyAt(i) + SplitMix.mix(ownerAt(i)));
        }
        return sum;
    }

    // ---- growing

    /** Ensures that this position exists. The chunks before its own must exist. */
    private void ensure(final int at) {
        final int chunk = at >> CHUNK_BITS;
        if (chunk >= keys.length) {
            keys = Arrays.copyOf(keys, chunk * 2);
            owners = Arrays.copyOf(owners, chunk * 2);
        }
        if (keys[chunk] == null) {
            keys[chunk] = new long[CHUNK_MASK + 1];
            owners[chunk] = new int[CHUNK_MASK + 1];
        } else if (at >= keys[0].length && chunk == 0) {
            keys[0] = Arrays.copyOf(keys[0], Integer.highestOneBit(at) << 1);
            owners[0] = Arrays.copyOf(owners[0], keys[0].length);
        }
    }
}
