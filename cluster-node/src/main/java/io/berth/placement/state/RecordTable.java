package io.berth.placement.state;

import java.util.Arrays;

/**
 * A slab of records addressed by index. Rows of 64-bit words, laid out by {@link RowLayout}, are
 * stored in chunks that are added on demand; texts are stored separately. Free records form a LIFO
 * list, and each reuse increments a record's generation, so IDs never recur (rule 1). The free list
 * and the generations are part of the state.
 *
 * <p>Word 0 holds generation, status and narrow columns. Word 1 of a free row is the list link.
 */
public class RecordTable {
    /** The index that means "no record". */
    public static final int NONE = -1;

    /** The session ID that means "no session". */
    public static final long NO_SESSION = Long.MIN_VALUE;

    // A row's status, in the lowest bits of word 0.
    private static final int RETIRED = 0;
    private static final int FREE = 1;
    private static final int LIVE = 2;
    private static final int STATUS_MASK = (1 << RowLayout.STATUS_BITS) - 1;

    private static final int LINK = 1;
    private static final int FIRST_ROWS = 16;
    private static final int FIRST_TEXTS = 16;

    /** Log2 of the rows per chunk, small enough to allocate a chunk within one log entry. */
    private static final int CHUNK_BITS = 11;

    private static final int CHUNK_MASK = (1 << CHUNK_BITS) - 1;

    private final RecordFormat[] formats = new RecordFormat[FeatureLevel.NEWEST + 1];
    private final long[][] addedMasks = new long[FeatureLevel.NEWEST + 1][];
    private final int words;
    private final long[] newRow;
    private final String[][] texts;
    private final int firstTexts;

    /** For each word, the bits that are part of the state at the feature level in force. */
    private final long[] stateMasks;

    /** The state masks of feature level 1's words. Later words are digested only if non-zero. */
    private long[] firstMasks;

    private long[][] chunks = new long[1][0];
    private int capacity;
    private int highWater;
    private int freeHead = NONE;
    private int size;

    RecordTable(final RowLayout layout) {
        for (int level = FeatureLevel.FIRST; level <= FeatureLevel.NEWEST; level++) {
            formats[level] = layout.format(level);
            addedMasks[level] = layout.addedMasks(level);
        }
        words = layout.words() <= LINK ? LINK + 1 : layout.words();
        newRow = Arrays.copyOf(layout.newRow(), words);
        texts = new String[layout.texts()][FIRST_TEXTS];
        firstTexts = layout.firstTexts();
        stateMasks = layout.addedMasks(FeatureLevel.FIRST);
        firstMasks = Arrays.copyOf(stateMasks, layout.firstWords());
    }

    /** From now on digests cover the columns of all feature levels up to this one. */
    final void digestUpTo(final int featureLevel) {
        for (int level = FeatureLevel.FIRST;
                level <= Math.min(featureLevel, FeatureLevel.NEWEST);
                level++) {
            for (int i = 0; i < stateMasks.length; i++) {
                stateMasks[i] |= addedMasks[level][i];
            }
        }
        firstMasks = Arrays.copyOf(stateMasks, firstMasks.length);
    }

    public final void bound(final int newCapacity) {
        capacity = newCapacity;
    }

    public final int capacity() {
        return capacity;
    }

    /** Returns the number of live records. */
    public final int size() {
        return size;
    }

    /** Returns an exclusive upper bound on all indices ever used. */
    public final int highWater() {
        return highWater;
    }

    public final boolean isFull() {
        return freeHead == NONE && highWater >= capacity;
    }

    final int rowBytes() {
        return words * Long.BYTES;
    }

    /** Allocates a record and returns its index, or {@link #NONE} if the table is full. */
    public final int allocate() {
        final int index;
        if (freeHead != NONE) {
            index = freeHead;
            freeHead = nextFree(index);
        } else if (highWater < capacity) {
            index = highWater;
            ensureRow(index);
            highWater++;
        } else {
            return NONE;
        }
        makeLive(index, generation(index) + 1);
        return index;
    }

    private void makeLive(final int index, final long generation) {
        size++;
        final long[] chunk = chunks[index >> CHUNK_BITS];
        final int from = (index & CHUNK_MASK) * words;
        chunk[from] = generation << RowLayout.GENERATION_SHIFT | LIVE;
        System.arraycopy(newRow, 1, chunk, from + 1, words - 1);
        for (int i = 0; i < texts.length; i++) {
            if (index >= texts[i].length) {
                texts[i] = Arrays.copyOf(texts[i], Integer.highestOneBit(index) << 1);
            }
            texts[i][index] = "";
        }
    }

    public final void free(final int index) {
        assert isLive(index) : "a row is freed once";
        size--;
        if (generation(index) == ClusterIds.MAX_GENERATION) {
            status(index, RETIRED);
        } else {
            status(index, FREE);
            link(index, freeHead);
            freeHead = index;
        }
    }

    public final boolean isLive(final int index) {
        return index >= 0 && index < highWater && status(index) == LIVE;
    }

    final long idOf(final int index, final int cellEpoch) {
        return ClusterIds.of(cellEpoch, generation(index), index);
    }

    /** Returns the index of the live record with this ID, or {@link #NONE}. */
    public final int find(final long id, final int cellEpoch) {
        final int index = ClusterIds.index(id);
        return isLive(index) && idOf(index, cellEpoch) == id ? index : NONE;
    }

    public final long generation(final int index) {
        return head(index) >>> RowLayout.GENERATION_SHIFT;
    }

    private int status(final int index) {
        return (int) head(index) & STATUS_MASK;
    }

    private long head(final int index) {
        return chunks[index >> CHUNK_BITS][(index & CHUNK_MASK) * words];
    }

    /** Sets the row's status, keeping the generation and clearing the other columns of word 0. */
    private void status(final int index, final int status) {
        final long generation = generation(index);
        chunks[index >> CHUNK_BITS][(index & CHUNK_MASK) * words] =
                generation << RowLayout.GENERATION_SHIFT | status;
    }

    private void link(final int index, final int next) {
        chunks[index >> CHUNK_BITS][(index & CHUNK_MASK) * words + LINK] = next;
    }

    // Duplicated per column type: these hot accessors must fit the JIT's inlining budget.

    public final int get(final int index, final IntColumn column) {
        return (int) column.in(chunks[index >> CHUNK_BITS][at(index, column.word())]);
    }

    public final void set(final int index, final IntColumn column, final int value) {
        final long[] chunk = chunks[index >> CHUNK_BITS];
        final int at = at(index, column.word());
        chunk[at] = column.with(chunk[at], value);
    }

    public final void add(final int index, final IntColumn column, final int more) {
        final long[] chunk = chunks[index >> CHUNK_BITS];
        final int at = at(index, column.word());
        chunk[at] = column.with(chunk[at], column.in(chunk[at]) + more);
    }

    public final long get(final int index, final LongColumn column) {
        return column.in(chunks[index >> CHUNK_BITS][at(index, column.word())]);
    }

    public final void set(final int index, final LongColumn column, final long value) {
        final long[] chunk = chunks[index >> CHUNK_BITS];
        final int at = at(index, column.word());
        chunk[at] = column.with(chunk[at], value);
    }

    public final void add(final int index, final LongColumn column, final long more) {
        final long[] chunk = chunks[index >> CHUNK_BITS];
        final int at = at(index, column.word());
        chunk[at] = column.with(chunk[at], column.in(chunk[at]) + more);
    }

    /** Returns the position of a row's word within its chunk. */
    final int at(final int index, final int word) {
        return (index & CHUNK_MASK) * words + word;
    }

    public final String get(final int index, final TextColumn column) {
        return texts[column.place()][index];
    }

    public final void set(final int index, final TextColumn column, final String text) {
        texts[column.place()][index] = text;
    }

    /** Returns the word of the row that contains the column. */
    final long word(final int index, final Column column) {
        return chunks[index >> CHUNK_BITS][(index & CHUNK_MASK) * words + column.word()];
    }

    /** Returns the chunk that contains the row. */
    final long[] chunkOf(final int index) {
        return chunks[index >> CHUNK_BITS];
    }

    final void put(final int index, final Column column, final long value) {
        final long[] chunk = chunks[index >> CHUNK_BITS];
        final int at = (index & CHUNK_MASK) * words + column.word();
        chunk[at] = column.with(chunk[at], value);
    }

    /** Returns the first chunk, which is never reallocated in a single-record table. */
    final long[] firstRow() {
        return chunks[0];
    }

    /** Removes a record without adding it to the free list, for externally managed indices. */
    final void retire(final int index) {
        size--;
        status(index, RETIRED);
    }

    // ---- snapshot

    final RecordFormat format() {
        return formats[FeatureLevel.FIRST];
    }

    /** Returns the snapshot format of the columns added at this level, or null if none is saved. */
    final RecordFormat format(final int level) {
        return formats[level];
    }

    /** Returns the format with this template ID, at any feature level, or null. */
    final RecordFormat formatOf(final int templateId) {
        for (final RecordFormat format : formats) {
            if (format != null && format.templateId() == templateId) {
                return format;
            }
        }
        return null;
    }

    /** Returns whether a snapshot includes the record's columns of this feature level. */
    final boolean isSaved(final int index, final int level) {
        return isSaved(index) && (level == FeatureLevel.FIRST || hasAny(index, addedMasks[level]));
    }

    private boolean hasAny(final int index, final long[] masks) {
        final long[] chunk = chunks[index >> CHUNK_BITS];
        final int from = (index & CHUNK_MASK) * words;
        long set = 0;
        for (int i = 0; i < masks.length; i++) {
            set |= chunk[from + i] & masks[i];
        }
        return set != 0;
    }

    /** Returns whether a snapshot includes the record. */
    boolean isSaved(final int index) {
        return isLive(index);
    }

    /** Returns the head of the free list, or {@link #NONE}. */
    final int firstFree() {
        return freeHead;
    }

    public final int nextFree(final int index) {
        return (int) chunks[index >> CHUNK_BITS][(index & CHUNK_MASK) * words + LINK];
    }

    final boolean isRetired(final int index) {
        return status(index) == RETIRED;
    }

    /** Returns whether the record is on the free list. */
    public final boolean isFree(final int index) {
        return index >= 0 && index < highWater && status(index) == FREE;
    }

    /** Makes the record at this index live, when loading a snapshot. */
    final void restoreLive(final int index, final long generation) {
        cover(index);
        makeLive(index, generation);
    }

    /** Appends a free record of a snapshot to the end of the free list. */
    final int restoreFree(final int index, final long generation, final int previous) {
        cover(index);
        chunks[index >> CHUNK_BITS][(index & CHUNK_MASK) * words] =
                generation << RowLayout.GENERATION_SHIFT;
        if (generation == ClusterIds.MAX_GENERATION) {
            return previous;
        }
        status(index, FREE);
        link(index, NONE);
        if (previous == NONE) {
            freeHead = index;
        } else {
            link(previous, index);
        }
        return index;
    }

    private void cover(final int index) {
        while (highWater <= index) {
            ensureRow(highWater);
            highWater++;
        }
    }

    /** Makes room for the rows of a table of the same type. */
    final void reserveFor(final RecordTable original) {
        for (int first = 0; first < original.highWater; first += CHUNK_MASK + 1) {
            ensureRow(Math.min(first + CHUNK_MASK, original.highWater - 1));
        }
        for (int i = 0; i < texts.length; i++) {
            if (texts[i].length < original.texts[i].length) {
                texts[i] = new String[original.texts[i].length];
            }
        }
    }

    /** Overwrites this table with one of the same type. */
    final void copyFrom(final RecordTable original) {
        reserveFor(original);
        capacity = original.capacity;
        highWater = original.highWater;
        freeHead = original.freeHead;
        size = original.size;
        for (int first = 0; first < highWater; first += CHUNK_MASK + 1) {
            final int rows = Math.min(CHUNK_MASK + 1, highWater - first);
            System.arraycopy(original.chunkOf(first), 0, chunkOf(first), 0, rows * words);
        }
        for (int i = 0; i < texts.length; i++) {
            System.arraycopy(original.texts[i], 0, texts[i], 0, original.texts[i].length);
        }
    }

    // ---- digest

    /** Digests everything that can affect a decision, in index order and then free-list order. */
    final void digest(final StateDigest digest, final Runnable progress) {
        digest.add(capacity);
        digest.add(highWater);
        digest.add(size);
        for (int index = 0; index < highWater; index++) {
            if (status(index) == LIVE) {
                digestRecord(index, digest);
            } else {
                digest.add(head(index));
            }
            if ((index & CHUNK_MASK) == CHUNK_MASK) {
                progress.run();
            }
        }
        for (int index = freeHead; index != NONE; index = nextFree(index)) {
            digest.add(index);
        }
    }

    /** Digests a row's words, excluding derived columns, and then its texts. */
    public void digestRecord(final int index, final StateDigest digest) {
        final long[] chunk = chunks[index >> CHUNK_BITS];
        final int from = (index & CHUNK_MASK) * words;
        digest.add(chunk, from, firstMasks);
        for (int i = firstMasks.length; i < stateMasks.length; i++) {
            final long later = chunk[from + i] & stateMasks[i];
            if (later != 0) {
                digest.add(i).add(later);
            }
        }
        for (int i = 0; i < texts.length; i++) {
            if (i < firstTexts) {
                digest.add(texts[i][index]);
            } else if (!texts[i][index].isEmpty()) {
                digest.add(i).add(texts[i][index]);
            }
        }
    }

    // ---- growing

    /**
     * Ensures that the row exists. The first chunk grows by doubling to keep small tables small.
     */
    private void ensureRow(final int index) {
        final int chunk = index >> CHUNK_BITS;
        if (chunk >= chunks.length) {
            chunks = Arrays.copyOf(chunks, chunk * 2);
        }
        if (chunk > 0) {
            if (chunks[chunk] == null) {
                chunks[chunk] = new long[(CHUNK_MASK + 1) * words];
            }
        } else if ((index + 1) * words > chunks[0].length) {
            final int rows = index < FIRST_ROWS ? FIRST_ROWS : Integer.highestOneBit(index) << 1;
            final int most = CHUNK_MASK + 1;
            chunks[0] = Arrays.copyOf(chunks[0], (rows < most ? rows : most) * words);
        }
    }
}
