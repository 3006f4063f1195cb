package io.berth.worker.protocol;

import io.berth.schemas.protocol.RefuseReason;
import io.berth.schemas.protocol.WorkerEventKind;
import io.berth.schemas.protocol.WorkerEventsEncoder;

/**
 * Sends the worker's events to the balancer in order (rule 18). Events are numbered from 1 in each
 * incarnation, kept until acknowledged, and batched up to 32 per message under load.
 */
final class EventSender {
    /** An unacknowledged event. */
    private static final class Event {
        private WorkerEventKind kind;
        private long sandboxId;
        private int sandboxSlot;
        private long token;
        private long durationNs;
        private RefuseReason reason;
    }

    /** The maximum number of events in one message. */
    private static final int MAX_EVENTS = 32;

    private static final int INITIAL_CAPACITY = 256;

    /** The maximum number of sent but unacknowledged events. */
    private static final int WINDOW = 1024;

    private final Registration registration;
    private final WorkerEventsEncoder message = new WorkerEventsEncoder();

    /** A ring indexed by event number; its length is a power of two. */
    private Event[] events = new Event[INITIAL_CAPACITY];

    private long acknowledged;
    private long lastAdded;
    private long lastSent;
    private long lastSendNs;
    private long progressNs;
    private long rewoundAtNumber;
    private boolean sentBefore;

    EventSender(final Registration registration) {
        this.registration = registration;
    }

    long lastAdded() {
        return lastAdded;
    }

    boolean allSent() {
        return lastSent == lastAdded;
    }

    int pending() {
        return (int) (lastAdded - acknowledged);
    }

    /**
     * Queues an event. It is dropped if the balancer has declared this incarnation dead, as nobody
     * needs it then.
     */
    void add(
            final WorkerEventKind kind,
            final long sandboxId,
            final int sandboxSlot,
            final long token,
            final long durationNs,
            final RefuseReason reason) {
        if (registration.state == RegistrationState.CLEARING) {
            return;
        }
        if (pending() == events.length) {
            grow();
        }
        final int index = index(++lastAdded);
        if (events[index] == null) {
            events[index] = new Event();
        }
        final Event event = events[index];
        event.kind = kind;
        event.sandboxId = sandboxId;
        event.sandboxSlot = sandboxSlot;
        event.token = token;
        event.durationNs = Math.max(0, durationNs);
        event.reason = reason;
    }

    /**
     * @return false if the balancer's event number is one that this worker never sent or has
     *     already discarded.
     */
    boolean resume(final long nowNs, final long lastEventApplied) {
        if (lastEventApplied < acknowledged || lastEventApplied > lastAdded) {
            return false;
        }
        acknowledged = lastEventApplied;
        rewind(nowNs);
        return true;
    }

    /**
     * @param number the number of the acknowledged message.
     * @param lastEventInMessage the last event in that message, or 0 if it had none.
     */
    void acknowledge(
            final long nowNs,
            final long lastEventApplied,
            final long number,
            final long lastEventInMessage) {
        if (lastEventApplied > lastAdded) {
            registration.counts.ignored++;
            return;
        }
        if (lastEventApplied > acknowledged) {
            acknowledged = lastEventApplied;
            lastSent = Math.max(lastSent, acknowledged);
            progressNs = nowNs;
        }
        if (lastEventInMessage > lastEventApplied && number >= rewoundAtNumber) {
            rewind(nowNs); // the balancer dropped that message after a gap
        }
    }

    /** Resends from the first unacknowledged event. */
    void rewind(final long nowNs) {
        registration.counts.eventsResent += lastSent - Math.min(lastSent, acknowledged);
        lastSent = acknowledged;
        rewoundAtNumber = registration.lease.nextNumber();
        progressNs = nowNs;
        sentBefore = false;
    }

    /** Restarts the numbering at 1 for a new incarnation. */
    void reset() {
        acknowledged = 0;
        lastAdded = 0;
        lastSent = 0;
        sentBefore = false;
    }

    int poll(final long nowNs) {
        if (lastSent > acknowledged && nowNs - progressNs >= registration.settings.resendNs()) {
            rewind(nowNs);
        }
        int sent = 0;
        while (lastSent < lastAdded && lastSent - acknowledged < WINDOW && isTime(nowNs)) {
            if (!sendBatch(nowNs)) {
                break;
            }
            sent++;
        }
        return sent;
    }

    private boolean isTime(final long nowNs) {
        return !sentBefore
                || lastAdded - lastSent >= MAX_EVENTS
                || nowNs - lastSendNs >= registration.settings.batchWindowNs();
    }

    private boolean sendBatch(final long nowNs) {
        final int count = (int) Math.min(MAX_EVENTS, lastAdded - lastSent);
        final WorkerEventsEncoder.EventsEncoder group =
                message.wrapAndApplyHeader(registration.buffer, 0, registration.header)
                        .workerId(registration.workerId)
                        .registrationEpoch(registration.registrationEpoch)
                        .lastCommandApplied(registration.lastCommandApplied)
                        .firstEventNumber(lastSent + 1)
                        .pulseNumber(registration.lease.nextNumber())
                        .eventsCount(count);
        for (int i = 1; i <= count; i++) {
            final Event event = events[index(lastSent + i)];
            group.next()
                    .sandboxId(event.sandboxId)
                    .token(event.token)
                    .durationNs(event.durationNs)
                    .sandboxSlot(event.sandboxSlot)
                    .kind(event.kind)
                    .refuseReason(event.reason);
        }
        final boolean sent = registration.send(message.encodedLength());
        if (sent) {
            if (lastSent == acknowledged) {
                progressNs = nowNs;
            }
            lastSent += count;
            lastSendNs = nowNs;
            sentBefore = true;
            registration.numberedSent(nowNs, lastSent);
        }
        return sent;
    }

    private int index(final long number) {
        return (int) (number & (events.length - 1));
    }

    private void grow() {
        final Event[] before = events;
        events = new Event[before.length * 2];
        for (long number = acknowledged + 1; number <= lastAdded; number++) {
            events[index(number)] = before[(int) (number & (before.length - 1))];
        }
    }
}
