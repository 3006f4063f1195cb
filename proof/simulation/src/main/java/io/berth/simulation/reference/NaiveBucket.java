package io.berth.simulation.reference;

import java.math.BigInteger;

/**
 * A token bucket with exact arithmetic: levels are tokens multiplied by the period. It keeps a
 * lower and an upper bound, because the model cannot always see whether a token was taken.
 */
final class NaiveBucket {
    private long size;
    private long periodNs;
    private long least;
    private long most;
    private long atNs;

    NaiveBucket(final long size, final long periodNs, final long nowNs) {
        this.size = size;
        this.periodNs = periodNs;
        least = size * periodNs;
        most = least;
        atNs = nowNs;
    }

    private void refill(final long nowNs) {
        final long more = size * Math.min(nowNs - atNs, periodNs);
        least = Math.min(least + more, size * periodNs);
        most = Math.min(most + more, size * periodNs);
        atNs = nowNs;
    }

    /** Changes the size. Excess tokens are dropped, and none are added. */
    void resize(final long newSize, final long nowNs) {
        refill(nowNs);
        size = newSize;
        refill(nowNs);
    }

    /** Changes the rate and keeps the token count; {@code isWhole} discards fractions. */
    void change(
            final long newSize, final long newPeriodNs, final boolean isWhole, final long nowNs) {
        if (newSize != size || newPeriodNs != periodNs) {
            refill(nowNs);
            least = inPeriod(least, newPeriodNs, isWhole);
            most = inPeriod(most, newPeriodNs, isWhole);
            size = newSize;
            periodNs = newPeriodNs;
            refill(nowNs);
        }
    }

    private long inPeriod(final long level, final long newPeriodNs, final boolean isWhole) {
        final long tokens = level / periodNs;
        final BigInteger part = BigInteger.valueOf(isWhole ? 0 : level % periodNs);
        return tokens * newPeriodNs
                + part.multiply(BigInteger.valueOf(newPeriodNs))
                        .divide(BigInteger.valueOf(periodNs))
                        .longValueExact();
    }

    boolean canHaveOne(final long nowNs) {
        refill(nowNs);
        return most >= periodNs;
    }

    boolean hasOneForSure(final long nowNs) {
        refill(nowNs);
        return least >= periodNs;
    }

    void take(final long nowNs) {
        refill(nowNs);
        least = Math.max(0, least - periodNs);
        most -= periodNs;
    }

    void perhapsTake(final long nowNs) {
        refill(nowNs);
        least = Math.max(0, least - periodNs);
    }

    /** Returns the number of whole tokens. Valid only if {@link #isKnown()}. */
    long tokens(final long nowNs) {
        refill(nowNs);
        return most / periodNs;
    }

    boolean isKnown() {
        return least == most;
    }

    long size() {
        return size;
    }

    /** Returns the time until a whole token is available, or 0 if one is available now. */
    long untilNextNs(final long nowNs) {
        refill(nowNs);
        return most >= periodNs ? 0 : (periodNs - most + size - 1) / size;
    }
}
