package io.berth.client.protocol;

/**
 * Flow control for resends. A slow or recovering leader must not be flooded with every open request
 * over and over, so at most {@link #MOST} resent requests may be unanswered. Each response admits
 * another, so the client resends as fast as the leader can respond.
 */
final class RepeatWindow {
    /** The maximum number of unanswered resends. It equals the default number of request slots. */
    static final int MOST = 256;

    /** A resend that finds the window full is tried again after this pause. */
    private static final long PAUSE_NS = 10_000_000L;

    private final Alarm alarm;
    private int open;
    private long pauseEndNs = Long.MIN_VALUE;

    RepeatWindow(final Alarm alarm) {
        this.alarm = alarm;
    }

    /** Whether the slot's request may be resent now. If not, sets the alarm for the next try. */
    boolean enter(final long nowNs, final RequestSlot slot) {
        if (slot.repeated) {
            return true;
        }
        if (open < MOST) {
            slot.repeated = true;
            open++;
            return true;
        }
        if (nowNs >= pauseEndNs) {
            pauseEndNs = nowNs + PAUSE_NS;
        }
        alarm.at(pauseEndNs);
        return false;
    }

    /** Frees the request's place in the window once it is answered or finished. */
    void leave(final RequestSlot slot) {
        if (slot.repeated) {
            slot.repeated = false;
            open--;
        }
    }
}
