package io.berth.proof.harness;

import java.time.Duration;

/**
 * A steady load: a function called at even distances.
 *
 * @param tenant of the function.
 * @param function that is called.
 * @param ratePerSecond invocations a second.
 * @param runTime of each run.
 * @param deadline of each call.
 * @param safeToRepeat whether the caller allows that a call runs more than once.
 * @param mayBook false: each call goes through the log.
 */
public record LoadShape(
        String tenant,
        String function,
        int ratePerSecond,
        Duration runTime,
        Duration deadline,
        boolean safeToRepeat,
        boolean mayBook) {
    /** The same on another function. */
    public LoadShape withFunction(final String name) {
        return new LoadShape(tenant, name, ratePerSecond, runTime, deadline, safeToRepeat, mayBook);
    }

    /** The same with calls that may run more than once. */
    public LoadShape withSafeToRepeat() {
        return new LoadShape(tenant, function, ratePerSecond, runTime, deadline, true, mayBook);
    }

    /** The same with another run time. */
    public LoadShape withRunTime(final Duration time) {
        return new LoadShape(
                tenant, function, ratePerSecond, time, deadline, safeToRepeat, mayBook);
    }

    /** The same with another deadline. */
    public LoadShape withDeadline(final Duration limit) {
        return new LoadShape(
                tenant, function, ratePerSecond, runTime, limit, safeToRepeat, mayBook);
    }

    /** The same with another rate. */
    public LoadShape withRate(final int perSecond) {
        return new LoadShape(tenant, function, perSecond, runTime, deadline, safeToRepeat, mayBook);
    }

    /** The same with calls that each need a leader. */
    public LoadShape withoutBookings() {
        return new LoadShape(
                tenant, function, ratePerSecond, runTime, deadline, safeToRepeat, false);
    }
}
