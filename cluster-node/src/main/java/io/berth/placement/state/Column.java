package io.berth.placement.state;

/**
 * A column of a {@link RecordTable}: a bit field in one word of each row. Columns are static final
 * records, which the JIT treats as constants, so reading a row needs no lookup.
 */
sealed interface Column permits IntColumn, LongColumn {
    /** Returns the index of the row's word that holds this column. */
    int word();

    /** Returns the position of the column's lowest bit in that word. */
    int shift();

    /** Returns the column's bits, before shifting. */
    long mask();

    /** Returns the number that is added to a value before it is stored. */
    default int bias() {
        return 0;
    }

    /** Returns the number of bits needed for any value of this column. */
    int bits();

    /** Extracts this column's value from the word. */
    long in(long word);

    /** Returns the word with this column set to the value. */
    long with(long word, long value);
}
