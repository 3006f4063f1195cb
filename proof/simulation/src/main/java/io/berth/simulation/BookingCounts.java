package io.berth.simulation;

/**
 * Statistics about bookings.
 *
 * @param granted bookings that were announced to a client.
 * @param runs runs started under bookings, including the first run of each.
 * @param recalls recalls, not counting retransmissions.
 * @param withdrawn recalls that were withdrawn.
 */
public record BookingCounts(long granted, long runs, long recalls, long withdrawn) {
    static final BookingCounts NONE = new BookingCounts(0, 0, 0, 0);

    BookingCounts plus(final BookingCounts other) {
        return new BookingCounts(
                granted + other.granted,
                runs + other.runs,
                recalls + other.recalls,
                withdrawn + other.withdrawn);
    }
}
