package io.berth.link;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;

/** A port from which a media driver sends streams. It exists only on links, and has no socket. */
public final class LinkedSender {
    /** How a datagram was handled. */
    public enum Outcome {
        /** It is on its link, or was dropped because the link is down. */
        TAKEN,
        /** Its link is full. */
        FULL,
        /** The caller must send it over UDP. */
        UDP
    }

    /** Where the streams go. Only those receivers may control them. */
    private final List<InetSocketAddress> destinations;

    final int port;

    private final DatagramLinks links;
    private final DatagramLinks.Receiver receiver;

    LinkedSender(
            final DatagramLinks links,
            final int port,
            final List<InetSocketAddress> destinations,
            final DatagramLinks.Receiver receiver) {
        this.destinations = destinations;
        this.links = links;
        this.port = port;
        this.receiver = receiver;
    }

    /** Does not change the buffer. */
    public Outcome send(final ByteBuffer datagram, final InetSocketAddress to) {
        final LinkPeer peer = links.routeTo(to, Datagrams.streamIdOf(datagram));
        if (usesUdp(peer, to)) {
            return Outcome.UDP;
        }
        return peer == null || peer.send(port, to.getPort(), datagram)
                ? Outcome.TAKEN
                : Outcome.FULL;
    }

    /**
     * Returns whether links are required for the one destination, so that nothing goes over UDP.
     */
    public boolean isOnlyWay() {
        return links.udp().isRequired()
                && destinations.size() == 1
                && !destinations.get(0).isUnresolved()
                && !links.udp().allows(destinations.get(0).getAddress());
    }

    /** Returns whether this address can ever need a socket. */
    public boolean mayUseUdp(final InetSocketAddress to) {
        // What the nodes announce can change, so only a node is sure.
        return !links.isOfNode() || !to.isUnresolved() && links.udp().allows(to.getAddress());
    }

    /**
     * Returns whether to accept a receiver's frame that has come over UDP, and that ends at its
     * buffer's position.
     */
    public boolean admitsUdp(final ByteBuffer received, final InetSocketAddress source) {
        final int length = received.position();
        final int streamId = Datagrams.streamIdOf(received.position(0));
        received.position(length);
        return usesUdp(links.knownRouteTo(source, streamId), source);
    }

    /** Only an optional link to a node falls back, because that node may not have links yet. */
    private boolean usesUdp(final LinkPeer peer, final InetSocketAddress to) {
        return peer == null
                ? !to.isUnresolved() && links.udp().allows(to.getAddress())
                : peer instanceof DialedNode && peer.link() == null && !links.udp().isRequired();
    }

    void onLinked(final LinkPeer peer, final int sourcePort, final ByteBuffer frame) {
        for (int i = 0; i < destinations.size(); i++) {
            final InetSocketAddress to = destinations.get(i);
            if (to.getPort() == sourcePort
                    && peer.standsFor(links.routeTo(to, Datagrams.streamIdOf(frame)))) {
                receiver.onDatagram(links.datagram, frame.remaining(), to);
                return;
            }
        }
    }

    public void close() {
        links.onClosed(this);
    }
}
