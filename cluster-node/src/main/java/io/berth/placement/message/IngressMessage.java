package io.berth.placement.message;

import io.berth.placement.LogEntries;

/** A message to the state machine from a client, worker or operator. The object may be reused. */
public interface IngressMessage {
    /**
     * Begins a log entry, digests all fields and executes the request. Only the state machine may
     * call this. The digest order must never change between releases.
     */
    void apply(long timestampNs, LogEntries log);
}
