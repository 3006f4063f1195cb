package io.berth.client.protocol;

import io.berth.schemas.protocol.InvocationState;

/**
 * One request slot of the client id (rule 12). It holds at most one open request, whose sequence
 * number only grows. {@link Phase#mayFollow} is the table of its transitions.
 */
final class RequestSlot {
    enum Phase {
        FREE,
        /** Invoke to be sent, or sent and not answered. */
        SENT,
        /** The balancer has it in a queue. */
        WAITING,
        /** A placement is here, its payload is still to be sent. */
        PLACED,
        /** The payload was sent, the worker has not answered. */
        RUN_SENT,
        /** The worker has begun, or receives. */
        RUNNING,
        /** The worker refused; a newer placement or an end will come. */
        REFUSED,
        /** Nothing runs under the booking. */
        BOOKED,
        /** The call has ended here; the balancer is being told. */
        CANCELLING;

        /** Returns whether a slot may enter this phase from the given one. */
        boolean mayFollow(final Phase before) {
            final boolean isOpen = before != FREE && before != CANCELLING;
            final boolean hasPlacement = isOpen && before != SENT && before != WAITING;
            return switch (this) {
                case FREE -> true;
                // A new request, a retry, or the balancer does not know the request.
                case SENT -> before != CANCELLING;
                case WAITING -> before == SENT;
                // A newer placement can arrive at any time.
                case PLACED, CANCELLING -> isOpen;
                case RUN_SENT, REFUSED, BOOKED -> hasPlacement;
                case RUNNING -> before == RUN_SENT || before == RUNNING || before == REFUSED;
            };
        }
    }

    static final int INVOKE = 1;
    static final int CANCEL = 2;
    static final int RELEASE = 4;
    static final int RUN = 8;

    final int index;
    private Phase phase = Phase.FREE;
    long sequence;
    Call call;

    /** The end of the last request that reached the log is known here. */
    boolean previousEnded;

    /** Its numbers do not fit those of the balancer: never used again under this client id. */
    boolean retired;

    /** What is still to be handed to the transport: bits of INVOKE, CANCEL, RELEASE, RUN. */
    int pending;

    boolean resyncWanted;

    /** Something about the request was said again and is not answered: see {@link RepeatWindow}. */
    boolean repeated;

    boolean invokeLeft;

    /** When its Invoke left first; NEVER: no sample of a round trip. */
    long invokedAtNs = Alarm.NEVER;

    int cancelsSent;
    long logAtNs;
    long logDelayNs;

    /** What the balancer is given of the call's time. */
    long deadlineNs;

    final Placement placement = new Placement();
    boolean placed;

    /**
     * All bytes of the payload left under the token of the placement, and no word proves that they
     * were not run.
     */
    boolean payloadLeft;

    /** The last transfers in this slot, which may be over; null: there was none. */
    Uploads.Upload upload;

    Downloads.Download download;

    int runsSent;
    long runAtNs;
    long runDelayNs;
    long releaseToken;

    /** The run's end by the log, while its result is still sought at the worker; null: none. */
    InvocationState loggedEnd;

    long resultLimitNs;

    /** Of the function whose calls may have what the request brings; null: only its call may. */
    BookingPool.Line line;

    /** The request has no placement yet, and may bring a booking. */
    boolean isAsking;

    /** Where the request is counted while it {@link #isAsking}. */
    RequestCover cover;

    /** The load of the worker that the placement names. */
    WorkerLoad load;

    boolean holdsCalls;
    boolean outlivesClient;

    /** The balancer has said that it waits for a limit, or for room on the workers. */
    boolean isAtLimit;

    /**
     * The call that made the request has left it: what the log says of it is not of a later one.
     */
    boolean wasSpare;

    /** The placement is a booking; its sequence is the number of the last run. */
    boolean booked;

    long idleSinceNs;

    /** The next one of the idle bookings of the function. */
    RequestSlot usedBefore;

    /** Stands where a request or an idle booking has no call; made when first needed. */
    private Call nobody;

    RequestSlot(final int index) {
        this.index = index;
    }

    Phase phase() {
        return phase;
    }

    /** Tests, simulations and fuzzers run with assertions, and so check every transition. */
    void enter(final Phase next) {
        assert next.mayFollow(phase)
                : "request slot " + index + " went from " + phase + " to " + next;
        phase = next;
    }

    /**
     * @return whether the request or the booking is open and has no call.
     */
    boolean isSpare() {
        return call != null && call == nobody;
    }

    /** The call ends or goes elsewhere, and the booking stays. @param untilNs it is wanted. */
    void leaveToAny(final long untilNs) {
        if (nobody == null) {
            nobody = new Call(-1);
            nobody.state = Call.State.IN_SLOT;
            nobody.slot = this;
        }
        nobody.deadlineAtNs = untilNs;
        call = nobody;
        wasSpare = true;
    }

    /**
     * The call goes elsewhere, and its request stays as it was sent. @param untilNs it is wanted.
     */
    void leaveRequestToAny(final long untilNs) {
        final Call sender = call;
        leaveToAny(untilNs);
        nobody.request.copyFrom(sender.request);
        nobody.functionId = sender.functionId;
    }

    /** As new, for another client id. */
    void reset() {
        clearRequest();
        phase = Phase.FREE;
        sequence = 0;
        previousEnded = false;
        retired = false;
    }

    /** Forgets the request but not the number of the slot. */
    void clearRequest() {
        call = null;
        pending = 0;
        resyncWanted = false;
        invokeLeft = false;
        invokedAtNs = Alarm.NEVER;
        cancelsSent = 0;
        logAtNs = Alarm.NEVER;
        runAtNs = Alarm.NEVER;
        placed = false;
        payloadLeft = false;
        runsSent = 0;
        loggedEnd = null;
        resultLimitNs = Alarm.NEVER;
        booked = false;
        isAtLimit = false;
        wasSpare = false;
    }
}
