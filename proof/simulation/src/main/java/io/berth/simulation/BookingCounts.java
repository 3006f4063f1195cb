package io.berth.simulation;

/**
 * How much was booked.
 *
 * @param granted bookings of which a client was told.
 * @param runs runs that began under bookings, the first of each too.
 * @param recalls recalls, without their repeats.
 * @param withdrawn of those, taken back.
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
