package io.berth.client.protocol;

import io.berth.schemas.protocol.InvocationState;
import io.berth.schemas.protocol.PlacedDecoder;
import io.berth.wire.BookingMark;
import java.util.ArrayList;

/**
 * One request slot of the client id (rule 12). It holds at most one open request, whose sequence
 * number only grows. {@link Phase#mayFollow} is the table of its transitions.
 */
final class RequestSlot {
    enum Phase {
        FREE,
        /** The Invoke is unsent or unanswered. */
        SENT,
        /** The cluster has queued the request. */
        WAITING,
        /** A placement has arrived, but the payload has not been sent yet. */
        PLACED,
        /** The payload was sent, and the worker has not responded yet. */
        RUN_SENT,
        /** The worker is receiving the payload or running it. */
        RUNNING,
        /** The worker refused the run; the cluster will send a newer placement or an outcome. */
        REFUSED,
        /** The slot holds an idle booking. */
        BOOKED,
        /** The slot holds a booking that no call may use until its worker responds again. */
        SET_ASIDE,
        /** The call has finished locally, and the client is cancelling it in the cluster. */
        CANCELLING;

        /** Returns whether a slot may enter this phase from the given one. */
        boolean mayFollow(final Phase before) {
            final boolean isOpen = before != FREE && before != CANCELLING;
            final boolean hasPlacement = isOpen && before != SENT && before != WAITING;
            return switch (this) {
                case FREE -> true;
                // A new request, a retry, or the cluster does not know the request.
                case SENT -> before != CANCELLING;
                case WAITING -> before == SENT;
                // A newer placement can arrive at any time.
                case PLACED, CANCELLING -> isOpen;
                case RUN_SENT, REFUSED, BOOKED -> hasPlacement;
                case SET_ASIDE -> before == PLACED;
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

    /** The client knows the outcome of the last request that reached the Raft log. */
    boolean previousEnded;

    /** The cluster rejected this slot or its sequence, so this client id never uses it again. */
    boolean retired;

    /** The messages that still have to be sent: a bit set of INVOKE, CANCEL, RELEASE and RUN. */
    int pending;

    boolean resyncWanted;

    /** A resend for this request is unanswered and occupies the {@link RepeatWindow}. */
    boolean repeated;

    boolean invokeLeft;

    /** When the Invoke was first sent, or NEVER if it cannot serve as a round-trip sample. */
    long invokedAtNs = Alarm.NEVER;

    int cancelsSent;
    long logAtNs;
    long logDelayNs;

    /** The relative deadline that is sent to the cluster. */
    long deadlineNs;

    final Placement placement = new Placement();
    boolean placed;

    /** The whole payload was sent under the current token, so the call may have run. */
    boolean payloadLeft;

    /** The slot's latest chunked transfers, which may have finished; null if there were none. */
    Uploads.Upload upload;

    Downloads.Download download;

    int runsSent;
    long runAtNs;
    long runDelayNs;
    long releaseToken;

    /** The outcome that the cluster reported while the result is still being fetched, or null. */
    InvocationState loggedEnd;

    long resultLimitNs;

    /** The queue of calls that may use a booking from this request; null if it is not shared. */
    BookingPool.Line line;

    /** The request has no placement yet and may return a booking. */
    boolean isAsking;

    /** Where the request is counted while it {@link #isAsking}. */
    RequestCover cover;

    /** The load of the worker that the placement names. */
    WorkerLoad load;

    /** Whether that worker is in this process. */
    boolean isOwn;

    /** The line whose {@link SlotWindow} counts this request or placement, or null. */
    BookingPool.Line countedIn;

    /** Whether that window counts it as an open request. */
    private boolean isUnplaced;

    private boolean isStanding;

    long runSentNs;
    boolean mayBook;
    boolean mayStand;

    /** The only sandbox or server that the request accepts, or null. */
    HomeSet.Home home;

    /** The request was opened without a call, to replace a standing booking. */
    boolean isInBackground;

    boolean followsAdvice;
    boolean holdsCalls;
    boolean outlivesClient;

    /** The cluster reported that the request waits for a limit or for capacity on the workers. */
    boolean isAtLimit;

    /** The original call has left this request, so a cancellation is not meant for a later call. */
    boolean wasSpare;

    /** The placement is a booking, and its sequence field numbers the latest run. */
    boolean booked;

    /** The calls that were sent behind the booking's current run, in the order of their runs. */
    final ArrayList<Call> successors = new ArrayList<>();

    /** Whether the booking's previous run was brief. */
    boolean wasBrief;

    /** The line that has this slot among its brief ones, or null. */
    BookingPool.Line listedIn;

    /** The outcome of the last run, once the cluster has reported the end of the booking. */
    InvocationState bookingEnd;

    /** The number of that last run. */
    long bookingLastRun;

    /** The highest run number that a successor has had under this booking, or 0. */
    long lastSuccessorRun;

    long idleSinceNs;

    /** The next idle booking of the same function, which was used less recently. */
    RequestSlot usedBefore;

    /** A placeholder call for a request or idle booking that has none; created on first use. */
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

    /** Moves the slot into the line's window as an open request, or out of any if it is null. */
    void countIn(final BookingPool.Line newLine) {
        if (countedIn != null) {
            countAsUnplaced(false);
            countAsStanding(false);
            countedIn.window.inUse--;
        }
        countedIn = newLine;
        if (newLine != null) {
            newLine.window.inUse++;
            countAsUnplaced(true);
        }
    }

    /** Takes over what a placement says about its worker's load. */
    void noteLoad(final ClientCore core, final PlacedDecoder offered) {
        load = core.bookings.loadOf(offered.workerId());
        isOwn = offered.workerId() != 0 && offered.workerId() == core.output.ownWorkerId();
        if (offered.actingVersion() >= PlacedDecoder.availableCpuSinceVersion()) {
            core.session.onFeatureLevel(offered.featureLevel());
            load.update(offered.availableCpu(), offered.cpuDemand());
            load.runSent(isSpare() ? 0 : offered.cpuShare());
            if (line != null) {
                line.cpuShare = offered.cpuShare();
            }
        }
    }

    void countAsStanding(final boolean standing) {
        if (countedIn != null && standing != isStanding) {
            isStanding = standing;
            countedIn.window.standing += standing ? 1 : -1;
        }
    }

    void countAsUnplaced(final boolean unplaced) {
        if (countedIn != null && unplaced != isUnplaced) {
            isUnplaced = unplaced;
            countedIn.window.unplaced += unplaced ? 1 : -1;
        }
    }

    /** Whether the slot holds an idle booking that only the cluster ends. */
    boolean isResting() {
        return phase == Phase.BOOKED && hasNoExpiry();
    }

    /** Whether the placement is a lasting booking that the cluster keeps without a further run. */
    boolean hasNoExpiry() {
        return booked
                && BookingMark.isLasting(placement.payloadLength)
                && (isInBackground || placement.sequence > (phase == Phase.BOOKED ? 0 : 1));
    }

    /** Whether the slot has an open request or a booking, but no call. */
    boolean isSpare() {
        return call != null && call == nobody;
    }

    boolean hasSuccessors() {
        return !successors.isEmpty();
    }

    /** Returns the number of the last run whose result the slot awaits. */
    long lastAwaitedRun() {
        return hasSuccessors()
                ? successors.get(successors.size() - 1).outcome.run
                : placement.sequence;
    }

    /** Returns how the slot's run ended. The cluster reports only a booking's last outcome. */
    InvocationState endOfRun() {
        return placement.sequence < bookingLastRun ? InvocationState.COMPLETED : bookingEnd;
    }

    /** Whether the slot's call or a successor was sent as this run of an open booking. */
    boolean awaitsBookedRun(final long token, final long run) {
        return booked
                && call != null
                && runsSent > 0
                && loggedEnd == null
                && token == placement.token
                && run >= placement.sequence
                && run <= lastAwaitedRun();
    }

    /** Detaches the call and keeps the booking for any other call until {@code untilNs}. */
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

    /** Detaches the call and keeps its request, unchanged for resends, until {@code untilNs}. */
    void leaveRequestToAny(final long untilNs) {
        final Call sender = call;
        leaveToAny(untilNs);
        nobody.request.copyFrom(sender.request);
        nobody.functionId = sender.functionId;
    }

    /** Resets the slot for a new client id. */
    void reset() {
        clearRequest();
        phase = Phase.FREE;
        sequence = 0;
        previousEnded = false;
        retired = false;
    }

    /** Clears the request's state but keeps the slot's sequence number. */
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
        lastSuccessorRun = 0;
        isAtLimit = false;
        wasSpare = false;
        mayStand = false;
        isInBackground = false;
        home = null;
    }

    /** Whether the slot has no request, no timer and nothing to send. */
    boolean isAtRest() {
        return phase == Phase.FREE
                && call == null
                && pending == 0
                && logAtNs == Alarm.NEVER
                && runAtNs == Alarm.NEVER;
    }
}
