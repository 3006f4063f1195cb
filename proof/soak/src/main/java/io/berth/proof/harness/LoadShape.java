package io.berth.proof.harness;

import java.time.Duration;

/**
 * A steady load that calls one function at equal intervals.
 *
 * @param safeToRepeat whether a call may run more than once.
 * @param mayBook whether bookings are allowed; if not, every call goes through the Raft log.
 */
public record LoadShape(
        String tenant,
        String function,
        int ratePerSecond,
        Duration runTime,
        Duration deadline,
        boolean safeToRepeat,
        boolean mayBook) {
    public LoadShape withFunction(final String name) {
        return new LoadShape(tenant, name, ratePerSecond, runTime, deadline, safeToRepeat, mayBook);
    }

    public LoadShape withSafeToRepeat() {
        return new LoadShape(tenant, function, ratePerSecond, runTime, deadline, true, mayBook);
    }

    public LoadShape withRunTime(final Duration time) {
        return new LoadShape(
                tenant, function, ratePerSecond, time, deadline, safeToRepeat, mayBook);
    }

    public LoadShape withDeadline(final Duration limit) {
        return new LoadShape(
                tenant, function, ratePerSecond, runTime, limit, safeToRepeat, mayBook);
    }

    public LoadShape withRate(final int perSecond) {
        return new LoadShape(tenant, function, perSecond, runTime, deadline, safeToRepeat, mayBook);
    }

    public LoadShape withoutBookings() {
        return new LoadShape(
                tenant, function, ratePerSecond, runTime, deadline, safeToRepeat, false);
    }
}
