package io.berth.worker.protocol;

/** The newest booking of a slot (rules 44 to 49). Its own deadline is that of its recall. */
final class Booking extends Timed {
    /** The names are those of docs/spec/Bookings.tla. */
    enum State {
        /** Its next run may begin. */
        OPEN,
        /** It ends with the run that goes on, unless the recall is withdrawn. */
        RECALLED,
        /** No run begins any more. One that has begun may go on. */
        OVER
    }

    final RunSlot slot;
    final VerifiedPlacement placement = new VerifiedPlacement();
    State state = State.OVER;

    /** Under which a run has begun here, 0: none. */
    long token;

    /** The last run number that began. */
    long lastRun;

    long firstRunNs;
    long longestNs;

    /** When its last run ended. */
    long idleSinceNs;

    /** The token that is recalled, which may have begun nothing yet; 0: none. */
    long recalledToken;

    long turnNs;
    boolean isTurnOver;

    // since the last BookingUse
    boolean isUntold;
    int runs;
    long busyNs;

    /** Time for which its ended runs have occupied the slot, with their handovers. */
    long occupiedNs;

    /** The occupied time at the end of the previous round of samples. */
    long occupiedAtRoundNs;

    /** Its place in the list of those that are not over. */
    int openIndex;

    Booking(final RunSlot slot) {
        this.slot = slot;
    }

    boolean isRunning() {
        return slot.runningToken == token;
    }

    /** Whether its last word was given. */
    boolean isOver() {
        return state == State.OVER && slot.runningToken != token;
    }
}
