package io.berth.client;

import io.berth.schemas.protocol.BookingMode;

/**
 * A function with its counts of calls in flight, queued calls and sandboxes by state.
 *
 * @param provisionedAllocated provisioned sandboxes that are started or starting.
 * @param provisionedAvailable provisioned sandboxes that are started.
 * @param spillOvers placements so far that exceeded the provisioned sandboxes.
 * @param scaleUpTokens sandboxes that may be started on demand now.
 * @param startProblem why the last start failed, or empty if it succeeded.
 * @param bookings the figures of bookings.
 * @param perSandbox the maximum number of concurrent calls in one sandbox.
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
     * @param mode the mode set by {@link AdminClient#setBookings}.
     * @param allowed whether the mode and the function's timeout allow bookings.
     * @param held the slots that bookings hold, included in {@code inFlight}.
     * @param running the bookings that were busy most of the time in their last once-a-second
     *     report.
     */
    public record Bookings(BookingMode mode, boolean allowed, int held, int running) {}

    /** Creates a value with no start problem, no bookings and one call per sandbox. */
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
