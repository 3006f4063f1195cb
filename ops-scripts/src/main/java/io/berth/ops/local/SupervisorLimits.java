package io.berth.ops.local;

import java.time.Duration;

/**
 * The delays and timeouts of a {@link Supervisor}.
 *
 * @param firstDelay the delay before the first restart, doubled after each further exit.
 * @param mostDelay the maximum delay.
 * @param steady the uptime after which the delay is reset.
 * @param hang how long an unpaused process may make no progress before it is killed. Must exceed
 *     the start-up time, and the 15 s after which nodes and workers force their own shutdown.
 */
public record SupervisorLimits(
        Duration firstDelay, Duration mostDelay, Duration steady, Duration hang) {
    public static SupervisorLimits defaults() {
        return new SupervisorLimits(
                Duration.ofMillis(250),
                Duration.ofSeconds(30),
                Duration.ofSeconds(60),
                Duration.ofSeconds(30));
    }

    /** Returns the restart delay after this many consecutive exits (1 or more). */
    Duration delay(final int ends) {
        Duration delay = firstDelay;
        for (int i = 1; i < ends && delay.compareTo(mostDelay) < 0; i++) {
            delay = delay.multipliedBy(2);
        }
        return delay.compareTo(mostDelay) < 0 ? delay : mostDelay;
    }
}
