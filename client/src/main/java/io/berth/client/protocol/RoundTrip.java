package io.berth.client.protocol;

/**
 * Estimates the leader's response time to set the resend timeout, so that a slow leader does not
 * get every request twice. Mean and deviation are smoothed as for TCP's retransmission timer (V.
 * Jacobson, Congestion Avoidance and Control, SIGCOMM 1988; RFC 6298). Only requests that were sent
 * once are sampled (P. Karn, C. Partridge, SIGCOMM 1987).
 */
final class RoundTrip {
    private static final int MEAN_SHIFT = 3;
    private static final int DEVIATION_SHIFT = 2;
    private static final int DEVIATIONS = 4;

    private final long leastNs;
    private final long mostNs;
    private long meanNs;
    private long deviationNs;

    /** Creates an estimator whose timeout starts at {@code leastNs} and stays within the bounds. */
    RoundTrip(final long leastNs, final long mostNs) {
        this.leastNs = leastNs;
        this.mostNs = mostNs;
    }

    void sample(final long tookNs) {
        if (tookNs < 0) {
            return;
        }
        if (meanNs == 0) {
            meanNs = Math.max(1, tookNs);
            deviationNs = tookNs / 2;
            return;
        }
        final long errorNs = tookNs - meanNs;
        deviationNs += (Math.abs(errorNs) - deviationNs) >> DEVIATION_SHIFT;
        meanNs = Math.max(1, meanNs + (errorNs >> MEAN_SHIFT));
    }

    /** Returns the timeout before the first resend. */
    long pauseNs() {
        return Math.max(leastNs, Math.min(mostNs, meanNs + DEVIATIONS * deviationNs));
    }
}
