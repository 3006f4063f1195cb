package io.berth.placement.state;

/** A column of longs: a whole word or, for non-negative values, the masked bits at a shift. */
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
