package io.berth.client.warmup;

import io.berth.config.ProcessProperties;
import java.time.Duration;

/**
 * The settings of a {@link CallWarmUp}.
 *
 * @param calls after this many calls, the optimising compiler has taken the code.
 * @param waitFor how long the process may delay its readiness to make all of them.
 */
public record WarmUpSettings(int calls, Duration waitFor) {
    public static final WarmUpSettings OFF = new WarmUpSettings(0, Duration.ZERO);
    public static final String CALLS = "berth.warm.up.calls";
    public static final String CALLS_VARIABLE = "BERTH_WARM_UP_CALLS";
    public static final String WAIT_VARIABLE = "BERTH_WARM_UP_WAIT";

    /** Commands that restart a process give it a minute to become ready. */
    public static final Duration MAX_WAIT = Duration.ofSeconds(30);

    private static final String WAIT = "berth.warm.up.wait";
    private static final int DEFAULT_CALLS = 20_000;

    public static WarmUpSettings read(
            final ProcessProperties properties, final Duration defaultWait) {
        return new WarmUpSettings(
                properties.number(CALLS, DEFAULT_CALLS, 0, 1_000_000),
                Duration.ofNanos(
                        properties.durationNs(WAIT, defaultWait.toNanos(), 0, MAX_WAIT.toNanos())));
    }
}
