package io.berth.placement.state;

import java.util.Arrays;
import org.agrona.sbe.MessageEncoderFlyweight;

/**
 * Gives the columns of a {@link RecordTable} their places in a row of 64-bit words, in the order in
 * which they are declared: what is used together is declared together and shares cache lines.
 *
 * <ul>
 *   <li>{@link #word()}: a word of its own, for a long.
 *   <li>{@link #index()}: an index of a record or {@link RecordTable#NONE}, in {@value #INDEX_BITS}
 *       bits, three in a word.
 *   <li>{@link #bits(int)}: a number that is never negative, in so many bits.
 *   <li>{@link #int32()}: any int.
 * </ul>
 *
 * The narrow ones fill the first words that have room for them, the spare bits of word 0 first,
 * which the slab itself uses for generation and status.
 *
 * <p>A column with a name is saved in the field of that name in a snapshot. Those without follow
 * from the rest of the state, or are saved with it.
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

    /** How the columns that came with each feature level stand in a snapshot, by level. */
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

    /**
     * @param message that has the rows in a snapshot; null: they are in none.
     */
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

    /**
     * @param first value in a new row.
     */
    LongColumn word(final String name, final long first) {
        return startingAt(first, word(name));
    }

    LongColumn[] words(final String name, final int count) {
        final LongColumn[] columns = new LongColumn[count];
        Arrays.setAll(columns, i -> word());
        formats[level].add(name, columns);
        return columns;
    }

    /**
     * @return a column of an index, {@link RecordTable#NONE} at first.
     */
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

    /**
     * @param first value in a new row.
     */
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

    /**
     * @return a column of a number from 1 on, which is stored less one.
     */
    IntColumn fromOne(final String name, final int width) {
        return saved(name, narrow(width, -1));
    }

    /**
     * @return a column of a long that is never negative, in so many bits.
     */
    LongColumn longBits(final int width) {
        final IntColumn place = bits(width);
        return new LongColumn(place.word(), place.shift(), place.mask());
    }

    TextColumn text(final String name) {
        final TextColumn column = new TextColumn(texts++);
        formats[level].add(name, column);
        return column;
    }

    /** Saves a column under a further name, where two share bits as they are never both in use. */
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

    /**
     * From here on columns that follow from others, and from what else the state holds: they are in
     * no digest. The narrow ones fill the bits that the words before have left.
     */
    void derived() {
        isDerived = true;
    }

    /**
     * Begins the columns of a later feature level, which digests and snapshots of a cluster below
     * that level leave out. In a new row they are 0, or {@link RecordTable#NONE}.
     *
     * @param message holds them in a snapshot, for the rows in which any is set; null if all of
     *     them are derived.
     */
    void sinceLevel(final int newLevel, final MessageEncoderFlyweight message) {
        if (newLevel <= level) {
            throw new IllegalStateException("level " + newLevel + " follows level " + level);
        }
        firstWords = firstWords();
        level = newLevel;
        isDerived = false;
        formats[level] = message == null ? null : new RecordFormat(message);
    }

    /**
     * @return words of a row.
     */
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

    /**
     * @return the words of a new row.
     */
    long[] newRow() {
        return Arrays.copyOf(newRow, words);
    }

    /**
     * @return columns of texts.
     */
    int texts() {
        return texts;
    }

    /** How the columns of a feature level stand in a snapshot; null if it saves none. */
    RecordFormat format(final int ofLevel) {
        if (formats[ofLevel] != null) {
            formats[ofLevel].close();
        }
        return formats[ofLevel];
    }
}
