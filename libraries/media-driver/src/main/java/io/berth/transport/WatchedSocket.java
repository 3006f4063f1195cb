package io.berth.transport;

/** A {@link SocketWaiter}'s state for one socket. Used on the driver's thread. */
final class WatchedSocket {
    /** Whether a select found a datagram and no read has come back empty since. */
    boolean isReadable;

    /** Whether the selector currently ignores the socket, so that only a read finds data. */
    boolean isMuted;

    /** The waiter's select count when the driver last asked about this socket. */
    long askedAfter;

    /** For a link, which its own loop reads: runs when a select finds it ready. Otherwise null. */
    Runnable onReady;
}
