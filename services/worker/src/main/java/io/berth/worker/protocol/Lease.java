package io.berth.worker.protocol;

import io.berth.wire.BookingMark;

/**
 * The worker's lease, measured on its own clock (rule 24). It runs from the send time of the latest
 * acknowledged message, so the send times of recent messages are kept.
 */
final class Lease {
    /** The number of send times kept. Acknowledging an older message does not renew the lease. */
    private static final int RING = 1024;

    /** The smallest {@code timeoutMarginNs} that a cluster can have. */
    private static final long MARGIN_NS = 1_000_000_000L;

    private final long[] sentNs = new long[RING];
    private final long[] lastEvent = new long[RING];
    private long lastNumber;
    private long durationNs;

    /** The duration of the long lease (rule 51), or 0 if there is none, and its start time. */
    private long longNs;

    private long longSendNs;

    /** The duration of the lease of standing bookings (rule 67), and its start time. */
    private long outageNs;

    private long outageSendNs;
    private long answeredSendNs;
    private long lastSendNs;
    private long overSinceNs;
    private boolean held;
    private boolean over;

    /** Whether runs may start. */
    boolean isValid(final long nowNs) {
        return isFresh(nowNs) || held && longNs > 0 && nowNs - longSendNs < longNs;
    }

    /** Whether a run may start under a placement with this {@link BookingMark}. */
    boolean allows(final long nowNs, final long mark) {
        return isValid(nowNs)
                || BookingMark.isStanding(mark) && outageNs > 0 && nowNs - outageSendNs < outageNs;
    }

    /** Starts the lease of standing bookings from the send time of an {@link #answered} message. */
    void grantedForOutage(final long number, final long leaseNs) {
        outageSendNs = sentNs[(int) (number & (RING - 1))];
        outageNs = leaseNs;
    }

    /** Whether the normal lease is valid. Pulses and reconnection ignore the long lease. */
    private boolean isFresh(final long nowNs) {
        return held && nowNs - answeredSendNs < durationNs;
    }

    /**
     * Whether the lease expired more than the margin ago. The balancer counts a lost worker's slots
     * only for that margin beyond their timeout, so a run could now exceed a concurrency limit.
     */
    boolean isLongOver(final long nowNs) {
        return held && !isValid(nowNs - MARGIN_NS);
    }

    /**
     * Whether the lease has been expired for a third of its duration. By then the balancer has
     * dropped the session, perhaps without notice, so the worker seeks a new one during the grace
     * period. The time counts from when the expiry was first noticed, so that a worker that was
     * paused tries its existing session first.
     */
    boolean isForsaken(final long nowNs) {
        if (isFresh(nowNs)) {
            over = false;
            return false;
        }
        if (!over) {
            over = true;
            overSinceNs = nowNs;
        }
        return nowNs - overSinceNs >= durationNs / 3;
    }

    /** Whether a pulse is due: no response for 1/3 of the lease, and nothing sent for 1/6. */
    boolean wantsPulse(final long nowNs) {
        return nowNs - answeredSendNs >= pulseIntervalNs() && nowNs - lastSendNs >= durationNs / 6;
    }

    /** Whether a message that was sent within this time has been answered. */
    boolean isAnsweredWithin(final long nowNs, final long durationNs) {
        return held && nowNs - answeredSendNs < durationNs;
    }

    boolean hasSentWithin(final long nowNs, final long durationNs) {
        return nowNs - lastSendNs < durationNs;
    }

    /**
     * @return the time until a {@link #wantsPulse pulse} may be due, before which the lease needs
     *     no attention; 0 or less if it may be due now.
     */
    long untilPulseNs(final long nowNs) {
        return held ? answeredSendNs + pulseIntervalNs() - nowNs : 0;
    }

    long pulseIntervalNs() {
        return durationNs / 3;
    }

    long answeredSendNs() {
        return answeredSendNs;
    }

    long durationNs() {
        return durationNs;
    }

    long nextNumber() {
        return lastNumber + 1;
    }

    /** Records that the message numbered {@link #nextNumber()} was sent. */
    void sent(final long nowNs, final long lastEventInMessage) {
        lastNumber++;
        final int index = (int) (lastNumber & (RING - 1));
        sentNs[index] = nowNs;
        lastEvent[index] = lastEventInMessage;
        lastSendNs = nowNs;
    }

    /** Starts the lease from the time at which the accepted Hello was first sent. */
    void granted(final long helloSentNs, final long leaseNs) {
        if (!held || helloSentNs - answeredSendNs > 0) {
            answeredSendNs = helloSentNs;
        }
        if (lastNumber == 0) {
            lastSendNs = helloSentNs; // The clock's origin is arbitrary.
        }
        durationNs = leaseNs;
        held = true;
        over = false;
    }

    /**
     * @return whether the number belongs to a recently sent message.
     */
    boolean answered(final long number) {
        if (!isKnown(number)) {
            return false;
        }
        final long sent = sentNs[(int) (number & (RING - 1))];
        if (held && sent - answeredSendNs > 0) {
            answeredSendNs = sent;
        }
        return true;
    }

    /** Starts a long lease from the send time of the message with this number. */
    void grantedLong(final long number, final long leaseNs) {
        if (isKnown(number)) {
            longSendNs = sentNs[(int) (number & (RING - 1))];
            longNs = leaseNs;
        }
    }

    /**
     * @return the last event in the given recent message, or 0 if it had none.
     */
    long lastEventIn(final long number) {
        return lastEvent[(int) (number & (RING - 1))];
    }

    /** Ends the lease because the worker was declared dead. No run may start afterwards. */
    void end() {
        held = false;
        longNs = 0;
        outageNs = 0;
    }

    private boolean isKnown(final long number) {
        return number > 0 && number <= lastNumber && lastNumber - number < RING;
    }
}
