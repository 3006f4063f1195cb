package io.berth.client.protocol;

import io.berth.schemas.protocol.InvocationState;

/**
 * One request slot of the client id (rule 12): at most one open request, numbered by a sequence
 * that only grows. Where the request stands, and what leads on:
 *
 * <pre>
 * FREE       a call begins: SENT
 * SENT       Waiting: WAITING        Placed: PLACED
 * WAITING    Placed: PLACED          NotKnown: SENT
 * PLACED     the payload leaves: RUN_SENT
 * RUN_SENT   RunStatus: RUNNING      RunRefused: REFUSED
 * RUNNING    RunRefused: REFUSED
 * REFUSED    RunStatus: RUNNING
 * BOOKED     a call comes: PLACED
 * CANCELLING the balancer knows, or is given up: FREE
 * </pre>
 *
 * A newer placement leads to PLACED from anywhere. An end of the request frees the slot; an end
 * that only this client knows of leads to CANCELLING. A placement that is a booking stays in the
 * slot for run after run: BOOKED is between two of them.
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
        CANCELLING
    }

    static final int INVOKE = 1;
    static final int CANCEL = 2;
    static final int RELEASE = 4;
    static final int RUN = 8;

    final int index;
    Phase phase = Phase.FREE;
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
