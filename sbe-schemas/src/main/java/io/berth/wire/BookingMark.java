package io.berth.wire;

/**
 * Encodes a booking in the {@code payloadLength} field of Placed and Run: the top bit is set, and
 * the other bits hold the booking's maximum duration in milliseconds.
 */
public final class BookingMark {
    private static final long MARK = 1L << 31;
    private static final long NS_OF_MS = 1_000_000L;

    private BookingMark() {}

    /** Returns the unsigned field value for a maximum duration. The placement's MAC covers it. */
    public static long of(final long durationNs) {
        return MARK | durationNs / NS_OF_MS;
    }

    /** Whether the unsigned field value marks a booking. */
    public static boolean isBooking(final long payloadLength) {
        return (payloadLength & MARK) != 0;
    }

    /** Returns the booking's maximum duration. */
    public static long durationNs(final long payloadLength) {
        return (payloadLength & MARK - 1) * NS_OF_MS;
    }
}
