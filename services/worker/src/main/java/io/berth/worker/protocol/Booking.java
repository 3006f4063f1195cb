package io.berth.worker.protocol;

/** The latest booking of a slot (rules 44 to 49). Its deadline is the deadline of its recall. */
final class Booking extends Timed {
    /** The state names match docs/internals/spec/Bookings.tla. */
    enum State {
        /** Further runs may start. */
        OPEN,
        /** The booking ends with the current run, unless the recall is withdrawn. */
        RECALLED,
        /** No further run may start; the current one may finish. */
        OVER
    }

    final RunSlot slot;
    final VerifiedPlacement placement = new VerifiedPlacement();
    State state = State.OVER;

    /** The booking's token once a run has started under it, otherwise 0. */
    long token;

    /** The number of the last run that started. */
    long lastRun;

    /** No run up to this number starts any more, because this one was returned (rule 65). */
    long returnedRun;

    /** Whether only the balancer ends the booking, however idle or old it is. */
    boolean isLasting;

    boolean isStanding;

    /** Before this time, neither idleness nor age ends the booking. */
    long sparedUntilNs;

    long firstRunNs;
    long longestNs;

    /** When the booking reaches its maximum duration, unless the balancer renews it. */
    long expiresNs;

    /** When the booking's last run finished. */
    long idleSinceNs;

    /** The recalled token, under which no run may have started yet; 0 if there is none. */
    long recalledToken;

    long turnNs;
    boolean isTurnOver;

    // usage since the last BookingUse message
    boolean isUntold;
    int runs;
    long busyNs;

    /** The time for which finished runs have occupied the slot, including handovers. */
    long occupiedNs;

    /** The occupied time at the end of the previous round of samples. */
    long occupiedAtRoundNs;

    /** The index of this booking in the list of open bookings. */
    int openIndex;

    Booking(final RunSlot slot) {
        this.slot = slot;
    }

    boolean isRunning() {
        return slot.runningToken == token;
    }

    /** Whether the booking has ended and its final event has been issued. */
    boolean isOver() {
        return state == State.OVER && slot.runningToken != token;
    }
}
