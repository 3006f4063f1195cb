package io.berth.worker.protocol;

import io.berth.schemas.protocol.WorkerResyncEncoder;

/**
 * Detects stale and missed balancer messages (rules 5 and 19). It drops messages of older terms.
 * After a new term or a gap, it requests all commands after the last applied one, with one request
 * outstanding, which is retried until the balancer responds.
 */
final class Resync {
    private final Registration registration;
    private final EventSender events;
    private final BookingEnds bookings;
    private final WorkerResyncEncoder message = new WorkerResyncEncoder();
    private long highestTerm = Long.MIN_VALUE;
    private long lastEgressNumber;
    private boolean due;
    private long askedWithNumber;
    private long askedNs;

    Resync(final Registration registration, final EventSender events, final BookingEnds bookings) {
        this.registration = registration;
        this.events = events;
        this.bookings = bookings;
    }

    /**
     * Resets the message number and term for a new session. Only the leader that opened it and
     * later ones can send on it, and a restored cluster may have lower terms than those seen on
     * earlier sessions (rule 2).
     */
    void onConnected() {
        highestTerm = Long.MIN_VALUE;
        lastEgressNumber = 0;
    }

    /**
     * @return whether a message of this term is accepted.
     */
    boolean admit(final long nowNs, final long term, final long egressNumber) {
        if (term < highestTerm) {
            registration.counts.lowerTermDropped++;
            return false;
        }
        final boolean newTerm = term > highestTerm;
        final boolean gap =
                !newTerm && lastEgressNumber != 0 && egressNumber > lastEgressNumber + 1;
        highestTerm = term;
        lastEgressNumber = newTerm ? egressNumber : Math.max(lastEgressNumber, egressNumber);
        if ((newTerm || gap) && registration.state == RegistrationState.REGISTERED) {
            due = true;
            askedWithNumber = 0;
            askedNs = nowNs - registration.settings.resendNs();
            if (newTerm) { // events sent to the previous leader may not be in the Raft log
                events.rewind(nowNs);
                bookings.tellAll();
            }
        }
        return true;
    }

    /**
     * After registration the balancer resends missing commands; they are requested only if they
     * don't arrive.
     */
    void registered(final long nowNs, final boolean commandsMissing) {
        due = commandsMissing;
        askedNs = nowNs;
        askedWithNumber = 0;
    }

    void commandsMissing() {
        due = true;
    }

    void answered(final long number) {
        if (askedWithNumber != 0 && number >= askedWithNumber) {
            askedWithNumber = 0;
        }
    }

    int poll(final long nowNs) {
        final boolean wanted = due || askedWithNumber != 0;
        if (!wanted || nowNs - askedNs < registration.settings.resendNs()) {
            return 0;
        }
        final long number = registration.lease.nextNumber();
        message.wrapAndApplyHeader(registration.buffer, 0, registration.header)
                .workerId(registration.workerId)
                .registrationEpoch(registration.registrationEpoch)
                .lastCommandApplied(registration.lastCommandApplied)
                .lastEventSent(events.lastAdded())
                .pulseNumber(number);
        if (!registration.send(message.encodedLength())) {
            return 0;
        }
        registration.numberedSent(nowNs, 0);
        registration.counts.resyncs++;
        due = false;
        askedWithNumber = number;
        askedNs = nowNs;
        return 1;
    }
}
