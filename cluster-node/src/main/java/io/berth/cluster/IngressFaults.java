package io.berth.cluster;

/** A listener for log entries that could not be decoded. Implementations must not throw. */
public interface IngressFaults {
    /** Reports an entry that was malformed or held a value out of range. */
    void onUndecodable();

    /** Reports an internal error that occurred before the entry reached the state machine. */
    void onInternalError(Throwable failure);
}
