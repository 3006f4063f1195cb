package io.berth.client.protocol;

/** The state of one call across all its requests. {@link CallTable} reuses the instances. */
final class Call {
    enum State {
        FREE,
        /** Waits for its function's name to be resolved. */
        RESOLVING,
        /** Waits for a session and a request slot. */
        QUEUED,
        /** Waits for the time of its retry. */
        BACKOFF,
        /** Waits without its own request, because an open request may return a booking. */
        HELD,
        /** Was sent behind the current run of a booking, so it may have run. */
        PIPELINED,
        /** Has an open request, or runs under a booking. */
        IN_SLOT
    }

    /** The value of {@link #choice} for a call that takes any sandbox. */
    static final int NO_CHOICE = -1;

    final int index;
    long generation;
    long callId;
    State state = State.FREE;
    Call previous;
    Call next;
    RequestSlot slot;

    /** The queue in which this call waits for a booking, or null. */
    BookingPool.Line line;

    /** This call's neighbours in that queue. */
    Call ahead;

    Call behind;

    /** A copy of the caller's request. */
    final InvokeRequest request = new InvokeRequest();

    Object attachment;

    /** The function id, resolved from the request's name or copied from the request. */
    long functionId;

    long deadlineAtNs;
    long beginByNs;
    long readyNs;

    /** When the call was sent as a successor. */
    long pipelinedNs;

    /** The rank of the home that a call with a key tries now, from 0, or {@link #NO_CHOICE}. */
    int choice;

    /** The home that the call's next request must ask for, or null. */
    HomeSet.Home home;

    /** How often the call has waited for the list of homes, and for its current choice. */
    int listWaits;

    int homeWaits;

    /** How often the call has not reached its server. */
    int undelivered;

    /** When the call has last left a silent worker. */
    long movedNs;

    /** Until then, the call is retried if it lacks capacity, which the slot it left may hold. */
    long patientUntilNs;

    boolean resolvedAgain;
    boolean cancelRequested;

    /** The caller has received part of a streamed result, so the call must not run again. */
    boolean hasStreamed;

    /** Why an earlier request of this call may have run, or null if none can have. */
    EndReason earlierUnknown;

    /** The outcome so far, which the caller receives when the call finishes. */
    CallOutcome outcome = new CallOutcome();

    Call(final int index) {
        this.index = index;
    }

    void take(final InvokeRequest asked, final Object callAttachment, final long nowNs) {
        request.copyFrom(asked);
        attachment = callAttachment;
        functionId = request.functionId();
        deadlineAtNs = Alarm.after(nowNs, request.deadlineNs());
        beginByNs =
                request.beginWithinNs() <= 0
                        ? deadlineAtNs
                        : Math.min(deadlineAtNs, Alarm.after(nowNs, request.beginWithinNs()));
        readyNs = 0;
        choice = request.keyHash() == 0 ? NO_CHOICE : 0;
        home = null;
        listWaits = 0;
        homeWaits = 0;
        undelivered = 0;
        movedNs = Long.MIN_VALUE;
        patientUntilNs = Long.MIN_VALUE;
        resolvedAgain = false;
        cancelRequested = false;
        hasStreamed = false;
        earlierUnknown = null;
        outcome.begin(
                request.intendedStartNs() == InvokeRequest.NOT_SCHEDULED
                        ? nowNs
                        : request.intendedStartNs());
    }

    boolean mayRunAgain() {
        return request.safeToRepeat() && !hasStreamed;
    }
}
