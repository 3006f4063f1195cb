package io.berth.placement.state;

/**
 * A column of longs: a whole word, or less of it for those that are never negative.
 *
 * @param shift of its lowest bit.
 * @param mask of its bits, before the shift.
 */
public record LongColumn(int word, int shift, long mask) implements Column {
    @Override
    public int bits() {
        return Long.bitCount(mask);
    }

    @Override
    public long in(final long word) {
        return word >>> shift & mask;
    }

    @Override
    public long with(final long word, final long value) {
        return word & ~(mask << shift) | (value & mask) << shift;
    }
}
