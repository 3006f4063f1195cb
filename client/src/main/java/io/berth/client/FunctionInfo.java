package io.berth.client;

import io.berth.schemas.protocol.BookingMode;

/**
 * A function with its counts: slots held, waiting, and its sandboxes by state.
 *
 * @param provisionedAllocated of the provisioned sandboxes: started or starting.
 * @param provisionedAvailable of these: started.
 * @param spillOvers grants so far beyond the provisioned sandboxes.
 * @param scaleUpTokens sandboxes that may be started on demand now.
 * @param startProblem why its last start failed, empty where that is not so.
 * @param bookings null: the cell is below feature level 2.
 * @param perSandbox calls that a sandbox takes at once.
 */
public record FunctionInfo(
        long functionId,
        FunctionSettings settings,
        int version,
        int inFlight,
        int queued,
        int idle,
        int busy,
        int starting,
        int provisionedAllocated,
        int provisionedAvailable,
        long spillOvers,
        int scaleUpTokens,
        String startProblem,
        Bookings bookings,
        int perSandbox) {
    /**
     * The bookings of a function.
     *
     * @param mode what {@link AdminClient#setBookings} sets.
     * @param allowed whether mode and time limit allow bookings.
     * @param held slots that they hold; these are part of {@code inFlight}.
     * @param running those that were running most of the time when their workers last told, as they
     *     do once a second.
     */
    public record Bookings(BookingMode mode, boolean allowed, int held, int running) {}

    /** One whose last start did not fail. */
    public FunctionInfo(
            final long functionId,
            final FunctionSettings settings,
            final int version,
            final int inFlight,
            final int queued,
            final int idle,
            final int busy,
            final int starting,
            final int provisionedAllocated,
            final int provisionedAvailable,
            final long spillOvers,
            final int scaleUpTokens) {
        this(
                functionId,
                settings,
                version,
                inFlight,
                queued,
                idle,
                busy,
                starting,
                provisionedAllocated,
                provisionedAvailable,
                spillOvers,
                scaleUpTokens,
                "",
                null,
                1);
    }
}
