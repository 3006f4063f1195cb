package io.berth.proof.simulate;

import static io.berth.proof.simulate.DaySettings.check;

/**
 * How the calls of a simulation are made.
 *
 * @param clients clients that use bookings, over a network with delays; 0 means that every call
 *     goes through the balancer, and that messages take no time.
 * @param callers callers that each call again as soon as they have a response; 0 means that calls
 *     arrive as in the trace.
 * @param mayWait whether calls set {@code mayWait}.
 * @param standingBookings whether the clients keep standing bookings, as front ends do.
 */
public record CallerSettings(int clients, int callers, boolean mayWait, boolean standingBookings) {
    private static final int MAX_CLIENTS = 64;
    private static final int MAX_CALLERS = 50_000;

    public CallerSettings {
        check(clients >= 0 && clients <= MAX_CLIENTS, "--clients is 0 to " + MAX_CLIENTS);
        check(callers >= 0 && callers <= MAX_CALLERS, "--callers is 0 to " + MAX_CALLERS);
        check(clients > 0 || !standingBookings, "--standing-bookings needs --clients");
    }

    /** Creates settings without standing bookings. */
    public CallerSettings(final int clients, final int callers, final boolean mayWait) {
        this(clients, callers, mayWait, false);
    }

    /** Whether messages take time, and leases, probes and samples have their real intervals. */
    boolean hasRealTiming() {
        return clients > 0;
    }
}
