package io.berth.placement.state;

/**
 * A token bucket in exact integer arithmetic. The level is in token-nanoseconds: a token is worth
 * one period, and each nanosecond adds {@code size}, up to {@code size × periodNs}. Sizes up to
 * 1,000,000 and periods up to an hour cannot overflow.
 */
public final class TokenBucket {
    private TokenBucket() {}

    public static long full(final long size, final long periodNs) {
        return size * periodNs;
    }

    /**
     * Returns the current level, capped at full, of a bucket with {@code level} at {@code atNs}.
     */
    public static long levelAt(
            final long level,
            final long atNs,
            final long nowNs,
            final long size,
            final long periodNs) {
        final long full = full(size, periodNs);
        final long elapsedNs = nowNs - atNs;
        if (elapsedNs >= periodNs || level >= full) {
            return full;
        }
        final long refilled = elapsedNs > 0 ? level + elapsedNs * size : level;
        return refilled < full ? refilled : full;
    }

    /** Converts a level to a new period, keeping the number of tokens and rounding down. */
    public static long inPeriod(final long level, final long periodNs, final long newPeriodNs) {
        return periodNs == newPeriodNs
                ? level
                : level / periodNs * newPeriodNs + scaled(level % periodNs, newPeriodNs, periodNs);
    }

    /** Returns {@code part × by / of}, rounded down, without overflow. Needs {@code part < of}. */
    private static long scaled(final long part, final long by, final long of) {
        if (part == 0) {
            // Most buckets are full.
            return 0;
        }
        long quotient = 0;
        long rest = 0;
        for (int bit = Long.SIZE - 1 - Long.numberOfLeadingZeros(by); bit >= 0; bit--) {
            quotient <<= 1;
            rest <<= 1;
            if (rest >= of) {
                rest -= of;
                quotient++;
            }
            if ((by >>> bit & 1) == 1) {
                rest += part;
                if (rest >= of) {
                    rest -= of;
                    quotient++;
                }
            }
        }
        return quotient;
    }

    /** Returns the number of whole tokens at this level. */
    public static long tokens(final long level, final long periodNs) {
        return level / periodNs;
    }

    /** Returns the time until the bucket holds a token, or 0 if it already does. */
    public static long untilNextNs(final long level, final long size, final long periodNs) {
        return level >= periodNs ? 0 : (periodNs - level + size - 1) / size;
    }
}
