package io.berth.events;

import io.berth.events.wire.Ranges;

/**
 * How often and how long an event is tried. Either value may be {@link #UNSET}.
 *
 * @param maxRetries the runs after the first, 0 to 2.
 * @param maxAgeS how long after it first became due an event may start, 60 to 21,600 seconds.
 */
public record RetryPolicy(int maxRetries, int maxAgeS) {
    public static final int UNSET = -1;
    public static final RetryPolicy DEFAULT = new RetryPolicy(UNSET, UNSET);
    public static final int MAX_RETRIES = 2;
    public static final int MIN_AGE_S = 60;
    public static final int MAX_AGE_S = 21_600;

    public RetryPolicy {
        if (maxRetries != UNSET) {
            Ranges.within("the number of retries", maxRetries, 0, MAX_RETRIES);
        }
        if (maxAgeS != UNSET) {
            Ranges.within("the maximum age in seconds", maxAgeS, MIN_AGE_S, MAX_AGE_S);
        }
    }

    public int retriesOrDefault() {
        return maxRetries == UNSET ? MAX_RETRIES : maxRetries;
    }

    public long ageOrDefaultMs() {
        return 1_000L * (maxAgeS == UNSET ? MAX_AGE_S : maxAgeS);
    }
}
