package io.berth.worker.protocol;

import io.berth.schemas.payload.RunEnd;
import io.berth.schemas.protocol.BookingUseEncoder;
import io.berth.schemas.protocol.BooleanType;
import io.berth.schemas.protocol.MessageHeaderEncoder;
import java.util.ArrayList;

/**
 * Reports new bookings and the runs under bookings to the balancer, once a second. A slot's runs
 * are attributed to its latest booking.
 */
final class UseSender {
    private static final long INTERVAL_NS = 1_000_000_000L;

    /** The maximum number of bookings in one message. */
    private static final int MAX_BOOKINGS = 24;

    private final Registration registration;
    private final BookingUseEncoder message = new BookingUseEncoder();
    private final ArrayList<Booking> untold = new ArrayList<>();

    /** Bookings whose next report will differ even if no run starts or ends. */
    private final ArrayList<Booking> changing = new ArrayList<>();

    private boolean isRequested;
    private long sentNs;

    // Cumulative totals of this incarnation, so that a lost message does no harm.
    private long laterRuns;
    private long completed;
    private long failed;

    UseSender(final Registration registration) {
        this.registration = registration;
    }

    /** Resets the totals for a new incarnation. */
    void reset() {
        laterRuns = 0;
        completed = 0;
        failed = 0;
    }

    /** Counts a run that is not the first of its booking. */
    void beganLater(final Booking booking) {
        laterRuns++;
        add(booking);
    }

    void ended(final Booking booking, final RunEnd end, final long ranNs) {
        if (end == RunEnd.COMPLETED) {
            completed++;
        } else {
            failed++;
        }
        booking.runs++;
        booking.busyNs += ranNs;
        add(booking);
    }

    /** Includes the booking in the next report. */
    void add(final Booking booking) {
        if (!booking.isUntold) {
            booking.isUntold = true;
            untold.add(booking);
        }
    }

    /** Forces an immediate report. Even an empty one shows that this worker supports bookings. */
    void request() {
        isRequested = true;
    }

    int poll(final long nowNs) {
        // A draining worker reports now, as it may exit before the next interval.
        final boolean isTime =
                nowNs - sentNs >= INTERVAL_NS
                        || registration.draining && registration.counts.bookingsHeld == 0;
        if (!isRequested && (untold.isEmpty() || !isTime)) {
            return 0;
        }
        int sent = 0;
        do {
            if (!send(nowNs)) {
                return sent;
            }
            sent++;
        } while (!untold.isEmpty());
        while (!changing.isEmpty()) {
            add(changing.remove(changing.size() - 1));
        }
        isRequested = false;
        sentNs = nowNs;
        return sent;
    }

    private boolean send(final long nowNs) {
        final int first = Math.max(0, untold.size() - MAX_BOOKINGS);
        final BookingUseEncoder.BookingsEncoder group =
                message.wrapAndApplyHeader(registration.buffer, 0, registration.header)
                        .workerId(registration.workerId)
                        .registrationEpoch(registration.registrationEpoch)
                        .laterRuns(laterRuns)
                        .completed(completed)
                        .failed(failed)
                        .bookingsCount(untold.size() - first);
        for (int i = first, size = untold.size(); i < size; i++) {
            final Booking booking = untold.get(i);
            group.next()
                    .sandboxId(booking.slot.sandbox.id)
                    .token(booking.token)
                    .busyNs(booking.busyNs)
                    .runs(booking.runs)
                    .lastRun(booking.lastRun)
                    .running(
                            isMostlyRunning(nowNs, booking) ? BooleanType.TRUE : BooleanType.FALSE);
        }
        final int length = MessageHeaderEncoder.ENCODED_LENGTH + message.encodedLength();
        if (!registration.output.sendBookingUse(registration.buffer, length)) {
            return false;
        }
        for (int i = untold.size() - 1; i >= first; i--) {
            final Booking booking = untold.remove(i);
            if (isMostlyRunning(nowNs, booking) != booking.isRunning()) {
                changing.add(booking);
            }
            booking.isUntold = false;
            booking.busyNs = 0;
            booking.runs = 0;
        }
        return true;
    }

    /**
     * Whether the booking was busy for at least half of the last second. Checking for a current run
     * would be biased, because this thread wakes just when a run starts or ends.
     */
    private boolean isMostlyRunning(final long nowNs, final Booking booking) {
        final long spanNs = Math.min(INTERVAL_NS, nowNs - booking.firstRunNs);
        final long goingOnNs = booking.isRunning() ? nowNs - booking.slot.begunNs : 0;
        return !booking.isOver() && booking.busyNs + goingOnNs >= spanNs / 2;
    }
}
