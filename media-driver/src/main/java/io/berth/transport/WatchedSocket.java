package io.berth.transport;

/** What a {@link SocketWaiter} knows of one socket. Used on the driver's thread. */
final class WatchedSocket {
    /** A selection has found a datagram, and no read has come back empty since. */
    boolean isReadable;

    /** The selector does not watch it at present, so only a read can tell. */
    boolean isMuted;

    /** The number of the selection after which the driver last asked about it. */
    long askedAfter;
}
