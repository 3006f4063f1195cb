package io.berth.client.protocol;

/**
 * One call of the user, over all the requests made for it. A record of {@link CallTable}, reused.
 */
final class Call {
    enum State {
        FREE,
        /** Waits for its function's name to be resolved. */
        RESOLVING,
        /** Waits for a session and a request slot. */
        QUEUED,
        /** Waits for the time of its retry. */
        BACKOFF,
        /** Waits without a request, as one is open that may bring a booking for it. */
        HELD,
        /** Has an open request, or runs under a booking. */
        IN_SLOT
    }

    final int index;
    long generation;
    long callId;
    State state = State.FREE;
    Call previous;
    Call next;
    RequestSlot slot;

    /** Where it waits for a booking; null: it does not. */
    BookingPool.Line line;

    /** Its neighbours in that line. */
    Call ahead;

    Call behind;

    /** As the caller asked for it. */
    final InvokeRequest request = new InvokeRequest();

    Object attachment;

    /** Resolved from the name in the request, or the id in it. */
    long functionId;

    long deadlineAtNs;
    long beginByNs;
    long readyNs;
    boolean resolvedAgain;
    boolean cancelRequested;

    /** Its caller has the beginning of a result, which another run would not continue. */
    boolean hasStreamed;

    /** Why it is not known whether an earlier request of this call ran; null: it is known. */
    EndReason earlierUnknown;

    /** What the caller is told at the end, as far as it is known. */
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
