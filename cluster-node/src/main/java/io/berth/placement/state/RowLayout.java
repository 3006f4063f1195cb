package io.berth.placement.state;

import java.util.Arrays;
import org.agrona.sbe.MessageEncoderFlyweight;

/**
 * Lays out the columns of a {@link RecordTable} in a row of 64-bit words, in declaration order, so
 * that columns declared together share cache lines.
 *
 * <ul>
 *   <li>{@link #word()}: a long in its own word.
 *   <li>{@link #index()}: a record index or {@link RecordTable#NONE}, in {@value #INDEX_BITS} bits.
 *   <li>{@link #bits(int)}: a non-negative number of the given width.
 *   <li>{@link #int32()}: any int.
 * </ul>
 *
 * <p>A narrow column goes into the first word with enough free bits. A named column is saved in the
 * snapshot field of that name; an unnamed one is derived or saved elsewhere.
 */
final class RowLayout {
    /** Wide enough for every index plus one. */
    static final int INDEX_BITS = 21;

    /** Bits of word 0 that the slab uses: status below, generation above. */
    static final int STATUS_BITS = 2;

    static final int GENERATION_SHIFT = 28;
    static final LongColumn GENERATION =
            new LongColumn(0, GENERATION_SHIFT, -1L >>> GENERATION_SHIFT);

    private static final int MAX_WORDS = 256;

    /** The snapshot format of the columns added at each feature level. */
    private final RecordFormat[] formats = new RecordFormat[FeatureLevel.NEWEST + 1];

    /** The bits of state that each feature level has added, by level and word. */
    private final long[][] addedMasks = new long[FeatureLevel.NEWEST + 1][MAX_WORDS];

    private final int[] used = new int[MAX_WORDS];

    private final long[] newRow = new long[MAX_WORDS];
    private int words = 1;
    private int texts;
    private boolean isDerived;
    private int level = FeatureLevel.FIRST;
    private int firstWords;
    private int firstTexts;

    /** Creates a layout whose rows are saved in this snapshot message, or not at all if null. */
    RowLayout(final MessageEncoderFlyweight message) {
        formats[level] = message == null ? null : new RecordFormat(message);
        used[0] = STATUS_BITS + Long.SIZE - GENERATION_SHIFT;
        addedMasks[level][0] = -1L << GENERATION_SHIFT | (1L << STATUS_BITS) - 1;
    }

    LongColumn word() {
        addedMasks[level][words] = isDerived ? 0 : -1;
        used[words] = Long.SIZE;
        return new LongColumn(words++, 0, -1);
    }

    LongColumn word(final String name) {
        return saved(name, word());
    }

    /** Adds a long column with the initial value {@code first}. */
    LongColumn word(final String name, final long first) {
        return startingAt(first, word(name));
    }

    LongColumn[] words(final String name, final int count) {
        final LongColumn[] columns = new LongColumn[count];
        Arrays.setAll(columns, i -> word());
        formats[level].add(name, columns);
        return columns;
    }

    /** Adds an index column, initially {@link RecordTable#NONE}. */
    IntColumn index() {
        return narrow(INDEX_BITS, 1);
    }

    IntColumn index(final String name) {
        return saved(name, index());
    }

    IntColumn int32() {
        return narrow(Integer.SIZE, 0);
    }

    IntColumn int32(final String name) {
        return saved(name, int32());
    }

    /** Adds an int column with the initial value {@code first}. */
    IntColumn int32(final String name, final int first) {
        return startingAt(first, int32(name));
    }

    IntColumn bits(final int width) {
        return narrow(width, 0);
    }

    IntColumn bits(final String name, final int width) {
        return saved(name, bits(width));
    }

    IntColumn[] bits(final String name, final int width, final int count) {
        final IntColumn[] columns = new IntColumn[count];
        Arrays.setAll(columns, i -> bits(width));
        formats[level].add(name, columns);
        return columns;
    }

    /** Adds a column for a positive number, which is stored minus one. */
    IntColumn fromOne(final String name, final int width) {
        return saved(name, narrow(width, -1));
    }

    /** Adds a column for a non-negative long of this width. */
    LongColumn longBits(final int width) {
        final IntColumn place = bits(width);
        return new LongColumn(place.word(), place.shift(), place.mask());
    }

    TextColumn text(final String name) {
        final TextColumn column = new TextColumn(texts++);
        formats[level].add(name, column);
        return column;
    }

    /** Saves a column in the named field. Columns that share bits can so have several names. */
    <C extends Column> C saved(final String name, final C column) {
        formats[level].add(name, column);
        return column;
    }

    private <C extends Column> C startingAt(final long first, final C column) {
        newRow[column.word()] = column.with(newRow[column.word()], first);
        return column;
    }

    private IntColumn narrow(final int width, final int bias) {
        int word = 0;
        while (word < words && used[word] + width > Long.SIZE) {
            word++;
        }
        if (word == words) {
            words++;
        }
        final int shift = word == 0 ? used[0] - (Long.SIZE - GENERATION_SHIFT) : used[word];
        used[word] += width;
        final long mask = -1L >>> Long.SIZE - width;
        if (!isDerived) {
            addedMasks[level][word] |= mask << shift;
        }
        return new IntColumn(word, shift, mask, bias);
    }

    /** Marks the following columns as derived from other state and excluded from digests. */
    void derived() {
        isDerived = true;
    }

    /**
     * Begins the columns of a later feature level, which digests and snapshots omit below that
     * level. Their initial value is 0 or {@link RecordTable#NONE}.
     *
     * @param message the snapshot message for rows in which any is set, or null if all are derived.
     */
    void sinceLevel(final int newLevel, final MessageEncoderFlyweight message) {
        if (newLevel <= level) {
            throw new IllegalStateException("level " + newLevel + " follows level " + level);
        }
        firstWords = firstWords();
        firstTexts = firstTexts();
        level = newLevel;
        isDerived = false;
        formats[level] = message == null ? null : new RecordFormat(message);
    }

    /** Returns the number of words per row. */
    int words() {
        return words;
    }

    /** The words that a row has at the first feature level. */
    int firstWords() {
        return level == FeatureLevel.FIRST ? words : firstWords;
    }

    /** For each word, the bits of state that this feature level has added. */
    long[] addedMasks(final int ofLevel) {
        return Arrays.copyOf(addedMasks[ofLevel], words);
    }

    /** Returns the initial contents of a new row. */
    long[] newRow() {
        return Arrays.copyOf(newRow, words);
    }

    /** The text columns that a row has at the first feature level. */
    int firstTexts() {
        return level == FeatureLevel.FIRST ? texts : firstTexts;
    }

    /** Returns the number of text columns. */
    int texts() {
        return texts;
    }

    /** Returns the snapshot format of a feature level's columns, or null if none is saved. */
    RecordFormat format(final int ofLevel) {
        if (formats[ofLevel] != null) {
            formats[ofLevel].close();
        }
        return formats[ofLevel];
    }
}
