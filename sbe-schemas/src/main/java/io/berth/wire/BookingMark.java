package io.berth.wire;

/**
 * Encodes a booking in the {@code payloadLength} field of Placed and Run: the top bit is set, the
 * next two tell its kind, and the others hold its maximum duration in milliseconds.
 */
public final class BookingMark {
    /** Marks a standing booking, which serves without a leader (rule 66). */
    public static final long STANDING = 1L << 30;

    /** Marks a standing booking that only the balancer ends, however idle or old it is. */
    public static final long LASTING = 1L << 29;

    private static final long MARK = 1L << 31;
    private static final long NS_OF_MS = 1_000_000L;

    private static final long IDLE_STEP_NS = 1_000_000_000L;
    private static final int RUNS_PER_IDLE_STEP = 250;
    private static final int MAX_IDLE_STEPS = 5;

    private BookingMark() {}

    /** Returns the unsigned field value for a maximum duration. The placement's MAC covers it. */
    public static long of(final long durationNs) {
        return MARK | durationNs / NS_OF_MS;
    }

    /** Whether the unsigned field value marks a booking. */
    public static boolean isBooking(final long payloadLength) {
        return (payloadLength & MARK) != 0;
    }

    public static boolean isStanding(final long payloadLength) {
        return isBooking(payloadLength) && (payloadLength & STANDING) != 0;
    }

    public static boolean isLasting(final long payloadLength) {
        return isBooking(payloadLength) && (payloadLength & LASTING) != 0;
    }

    /** Returns the booking's maximum duration. */
    public static long durationNs(final long payloadLength) {
        return (payloadLength & LASTING - 1) * NS_OF_MS;
    }

    /**
     * Returns how long a booking may be idle after this many runs. Heavy use earns more time,
     * because a backlog forms while a busy client waits for a new booking.
     */
    public static long idleLimitNs(final long runs) {
        return IDLE_STEP_NS * Math.min(MAX_IDLE_STEPS, 1 + Math.max(0, runs) / RUNS_PER_IDLE_STEP);
    }
}
