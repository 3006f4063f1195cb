package io.berth.node.member;

import io.berth.config.ConfigurationException;
import io.berth.config.ProcessProperties;
import java.util.concurrent.TimeUnit;

/**
 * The failover timings: a {@link FailoverProfile} with optional overrides.
 *
 * @param heartbeatIntervalNs how often an idle leader sends a heartbeat.
 * @param heartbeatTimeoutNs how long a follower tolerates silence before it starts an election.
 * @param electionTimeoutNs how long a candidate waits for missing votes.
 * @param statusIntervalNs how often nodes exchange their state during an election.
 */
public record FailoverTimings(
        long heartbeatIntervalNs,
        long heartbeatTimeoutNs,
        long electionTimeoutNs,
        long statusIntervalNs) {
    private static final int LEAST_HEARTBEATS = 3;

    static FailoverTimings read(final ProcessProperties properties, final FailoverProfile profile) {
        final FailoverTimings timings =
                new FailoverTimings(
                        duration(
                                properties,
                                "berth.failover.heartbeat.interval",
                                profile.heartbeatIntervalMs,
                                5,
                                200),
                        duration(
                                properties,
                                "berth.failover.heartbeat.timeout",
                                profile.heartbeatTimeoutMs,
                                50,
                                5_000),
                        duration(
                                properties,
                                "berth.failover.election.timeout",
                                profile.electionTimeoutMs,
                                20,
                                2_000),
                        ms(profile.statusIntervalMs));
        if (timings.heartbeatTimeoutNs < LEAST_HEARTBEATS * timings.heartbeatIntervalNs) {
            throw new ConfigurationException(
                    "berth.failover.heartbeat.timeout must be at least "
                            + LEAST_HEARTBEATS
                            + " times berth.failover.heartbeat.interval");
        }
        return timings;
    }

    public static FailoverTimings of(final FailoverProfile profile) {
        return new FailoverTimings(
                ms(profile.heartbeatIntervalMs),
                ms(profile.heartbeatTimeoutMs),
                ms(profile.electionTimeoutMs),
                ms(profile.statusIntervalMs));
    }

    /** Extends another timeout, if necessary, to more than twice the heartbeat timeout. */
    public long outlasting(final long timeoutNs) {
        return Math.max(timeoutNs, 2 * heartbeatTimeoutNs + ms(200));
    }

    private static long duration(
            final ProcessProperties properties,
            final String key,
            final long defaultMs,
            final long leastMs,
            final long mostMs) {
        return properties.durationNs(key, ms(defaultMs), ms(leastMs), ms(mostMs));
    }

    private static long ms(final long milliseconds) {
        return TimeUnit.MILLISECONDS.toNanos(milliseconds);
    }
}
