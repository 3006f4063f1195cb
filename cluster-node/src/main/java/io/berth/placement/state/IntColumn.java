package io.berth.placement.state;

/**
 * A column of ints.
 *
 * @param shift position of the column's lowest bit.
 * @param mask the column's bits, before shifting.
 * @param bias added to a value before storing it; 1 allows {@link RecordTable#NONE}.
 */
public record IntColumn(int word, int shift, long mask, int bias) implements Column {
    @Override
    public int bits() {
        return Long.bitCount(mask) + (bias == 0 ? 0 : 1);
    }

    @Override
    public long in(final long word) {
        return (int) (word >>> shift & mask) - bias;
    }

    @Override
    public long with(final long word, final long value) {
        return word & ~(mask << shift) | (value + bias & mask) << shift;
    }
}
