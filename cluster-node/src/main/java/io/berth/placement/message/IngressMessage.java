package io.berth.placement.message;

import io.berth.placement.LogEntries;

/**
 * A message of a client, worker or operator to the state machine. Whoever hands it over may fill
 * the same object again afterwards. Durations in nanoseconds.
 */
public interface IngressMessage {
    /**
     * Opens an entry of the log, adds all fields to the digest, in the order of the first release,
     * and does what is asked for. For the state machine alone.
     */
    void apply(long timestampNs, LogEntries log);
}
