package io.berth.worker.protocol;

import io.berth.schemas.payload.RunEnd;
import io.berth.schemas.protocol.BookingUseEncoder;
import io.berth.schemas.protocol.BooleanType;
import io.berth.schemas.protocol.MessageHeaderEncoder;
import java.util.ArrayList;

/**
 * Tells the balancer once a second what has run under bookings since, and of new ones. What ran in
 * one slot is told of its newest booking.
 */
final class UseSender {
    private static final long INTERVAL_NS = 1_000_000_000L;

    /** Most bookings in one message. */
    private static final int MAX_BOOKINGS = 24;

    private final Registration registration;
    private final BookingUseEncoder message = new BookingUseEncoder();
    private final ArrayList<Booking> untold = new ArrayList<>();

    /** Of these the next message says something else, even if no run begins or ends. */
    private final ArrayList<Booking> changing = new ArrayList<>();

    private boolean isRequested;
    private long sentNs;

    // Sums of this incarnation: the next message makes up for one that is lost.
    private long laterRuns;
    private long completed;
    private long failed;

    UseSender(final Registration registration) {
        this.registration = registration;
    }

    /** A new incarnation has run nothing. */
    void reset() {
        laterRuns = 0;
        completed = 0;
        failed = 0;
    }

    /** A run has begun that is not the first of its booking. */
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

    /** The next message names it. */
    void add(final Booking booking) {
        if (!booking.isUntold) {
            booking.isUntold = true;
            untold.add(booking);
        }
    }

    /** Says at once, even without any, that this worker takes bookings. */
    void request() {
        isRequested = true;
    }

    int poll(final long nowNs) {
        // A worker that leaves may not have another second.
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
     * Whether runs took at least half of its last second. Whether one goes on now says little: this
     * thread is awake when one has just begun or ended.
     */
    private boolean isMostlyRunning(final long nowNs, final Booking booking) {
        final long spanNs = Math.min(INTERVAL_NS, nowNs - booking.firstRunNs);
        final long goingOnNs = booking.isRunning() ? nowNs - booking.slot.begunNs : 0;
        return !booking.isOver() && booking.busyNs + goingOnNs >= spanNs / 2;
    }
}
