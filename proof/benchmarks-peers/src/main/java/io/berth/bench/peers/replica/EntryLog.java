package io.berth.bench.peers.replica;

import org.agrona.DirectBuffer;

/** The log to which the leader appends the messages it receives, in order and timestamped. */
@FunctionalInterface
public interface EntryLog {
    /** Proposes an entry of a {@link LogEntry} kind. {@code length} is 0 if it has no message. */
    void append(
            long timestampNs, long subject, int kind, DirectBuffer message, int offset, int length);
}
