package io.berth.transport;

import org.agrona.DirectBuffer;

/** Decides which of an endpoint's messages may be delayed. Called on the driver's thread. */
@FunctionalInterface
public interface CorkRule {
    /** Returns how long a complete but unvalidated message may be delayed, or 0 to send it now. */
    long patienceNs(int streamId, DirectBuffer buffer, int offset, int length);

    /** Returns whether the held messages have become urgent. */
    default boolean isNeeded() {
        return false;
    }

    /** Reports a flush. {@code isAlone} is true if no other datagram prompted it. */
    default void onSent(final boolean isAlone) {}
}
