package io.berth.simulation;

/** What the rules of load do in a simulation, as it is counted. */
public enum LoadEvent {
    REPORTS("load reports in the log"),
    JUDGED("entries in which the twin judged the choices by load"),
    HOLDS("queues that began to wait for CPU"),
    STALLS("waits for CPU that ended because no call did"),
    WRONG_PREDICTIONS("waits for CPU that gave way to idle CPUs"),
    WARM_BY_LOAD("warm sandboxes preferred for their load"),
    STARTS_WITHOUT_FREE_CORE("starts on the least loaded worker"),
    START_SLOT_WAITS("calls that lacked only a start slot"),
    MOVING_STARTS("starts that move a function"),
    MOVING_EVICTIONS("evictions that make room for a move"),
    MOVED_BOOKINGS("bookings ended for a better sandbox"),
    SURPLUS_BOOKINGS("bookings ended as surplus"),
    LEVEL_RAISES("raises of the feature level from 2 to 3");

    private final String text;

    LoadEvent(final String text) {
        this.text = text;
    }

    /** In words, for a reader. */
    public String text() {
        return text;
    }
}
