package io.berth.client.protocol;

/** The earliest time at which any timer may be due, so that an idle poll costs one comparison. */
final class Alarm {
    /** The time of a timer that is not set. */
    static final long NEVER = Long.MAX_VALUE;

    private long earliestNs = NEVER;

    void at(final long timeNs) {
        if (timeNs < earliestNs) {
            earliestNs = timeNs;
        }
    }

    boolean isDue(final long nowNs) {
        return nowNs >= earliestNs;
    }

    long earliestNs() {
        return earliestNs;
    }

    void clear() {
        earliestNs = NEVER;
    }

    /** Returns {@code nowNs + durationNs}, or {@link #NEVER} if the sum overflows. */
    static long after(final long nowNs, final long durationNs) {
        final long sum = nowNs + durationNs;
        return ((nowNs ^ sum) & (durationNs ^ sum)) < 0 ? NEVER : sum;
    }
}
