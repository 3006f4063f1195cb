package io.berth.transport;

import org.agrona.DirectBuffer;

/** Which messages of one endpoint may wait for the next datagram. On the driver's thread. */
@FunctionalInterface
public interface CorkRule {
    /**
     * @param buffer has a whole message at the offset, of any content.
     * @return how long it may wait, 0: not at all.
     */
    long patienceNs(int streamId, DirectBuffer buffer, int offset, int length);

    /** Whether what waits is needed by now. */
    default boolean isNeeded() {
        return false;
    }

    /** What waited has left. @param isAlone without a datagram that had to leave anyway. */
    default void onSent(final boolean isAlone) {}
}
