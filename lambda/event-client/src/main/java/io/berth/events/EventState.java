package io.berth.events;

/** The states of an event. The ordinals are part of stored keys. */
public enum EventState {
    WAITING,
    RUNNING,
    DONE,
    FAILED,
    CANCELLED;

    /** Returns whether the store keeps the payload in this state. */
    public boolean hasPayload() {
        return this != DONE && this != CANCELLED;
    }
}
