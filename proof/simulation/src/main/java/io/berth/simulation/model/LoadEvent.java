package io.berth.simulation.model;

/** The decisions of the load-aware placement rules that a simulation counts. */
public enum LoadEvent {
    REPORTS("load reports in the Raft log"),
    JUDGED("entries whose load-based choices the reference model checked"),
    HOLDS("queues that began to wait for CPU"),
    STALLS("waits for CPU that ended because the function stalled"),
    WRONG_PREDICTIONS("waits for CPU that ended because CPUs were idle"),
    WARM_BY_LOAD("warm sandboxes chosen for their worker's lower load"),
    STARTS_WITHOUT_FREE_CORE("starts on the least loaded worker"),
    START_SLOT_WAITS("calls that lacked only a start slot"),
    MOVING_STARTS("sandbox starts that move a function to a less loaded worker"),
    MOVING_EVICTIONS("evictions that free capacity for moving a function"),
    MOVED_BOOKINGS("bookings ended to move to a better sandbox"),
    SURPLUS_BOOKINGS("bookings ended as surplus"),
    PIPELINED_RUNS("runs sent before the result of the previous one"),
    LEVEL_RAISES("raises of the feature level from 2 to 3");

    private final String text;

    LoadEvent(final String text) {
        this.text = text;
    }

    /** Returns the label used in reports. */
    public String text() {
        return text;
    }
}
