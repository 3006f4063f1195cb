package io.berth.link;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;

/**
 * A process at the other end of a link for datagrams. It stays the same when its link is replaced.
 */
abstract class LinkPeer {
    /** The ports before a datagram: the sender's, then the receiver's. */
    static final int PORTS_LENGTH = 2 * Short.BYTES;

    /** The longest body of a frame on a link to a node. */
    static final int LONGEST_BODY = 16 << 10;

    /** The streams that this peer has open to this process. */
    int streams;

    /** Returns the open link, or null. */
    abstract Link link();

    /** Returns whether the peer has shown a node's certificate. */
    abstract boolean isNode();

    /** Nodes trust each other, and use either of the two links between them. */
    final boolean standsFor(final LinkPeer other) {
        return other == this || other != null && isNode() && other.isNode();
    }

    /** Sees a datagram that is lost because there is no link. */
    void onLost(final int sourcePort, final int port, final ByteBuffer datagram) {}

    /**
     * Sends a datagram, or drops it if there is no link. Returns false only if the link is full.
     */
    final boolean send(final int sourcePort, final int port, final ByteBuffer datagram) {
        final Link link = link();
        final int length = datagram.remaining();
        if (link == null) {
            onLost(sourcePort, port, datagram);
            return true;
        }
        if (PORTS_LENGTH + length > LONGEST_BODY) {
            throw new IllegalArgumentException(
                    "a datagram of "
                            + length
                            + " bytes does not fit a link: lower aeron.mtu.length");
        }
        final ByteBuffer frame = link.begin(FrameType.DATAGRAM, PORTS_LENGTH + length);
        if (frame != null) {
            frame.putShort((short) sourcePort).putShort((short) port);
            frame.put(frame.position(), datagram, datagram.position(), length);
            frame.position(frame.position() + length);
        }
        return frame != null;
    }

    /** Returns the address that Aeron shows for a stream from this port. */
    final InetSocketAddress addressOf(final int port) {
        return new InetSocketAddress(link().remote().getAddress(), port);
    }
}
