package io.berth.cluster;

import org.agrona.collections.LongArrayList;

/**
 * The timer and the session closes that the state machine requested during one log entry. They are
 * carried out after the entry, when the state is consistent. Single-threaded.
 */
public final class EntryEffects {
    private boolean timerAsked;
    private long timerId;
    private long timerDelayNs;
    private final LongArrayList sessionsToClose = new LongArrayList();

    void scheduleTimer(final long timerId, final long delayNs) {
        timerAsked = true;
        this.timerId = timerId;
        this.timerDelayNs = delayNs;
    }

    void closeSession(final long sessionId) {
        sessionsToClose.addLong(sessionId);
    }

    /** Returns whether a timer was requested since the last call. */
    public boolean takeTimer() {
        final boolean asked = timerAsked;
        timerAsked = false;
        return asked;
    }

    public long timerId() {
        return timerId;
    }

    /** Returns the timer's delay, counted from the timestamp of the requesting entry. */
    public long timerDelayNs() {
        return timerDelayNs;
    }

    /** Returns the sessions to close. The caller must clear the list. */
    public LongArrayList sessionsToClose() {
        return sessionsToClose;
    }
}
