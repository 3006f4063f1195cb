package io.berth.link;

import io.aeron.protocol.SetupFlyweight;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.agrona.collections.Hashing;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * A port on which a media driver receives streams. Aeron finds a stream by its IDs alone, so this
 * class remembers who opened each one, drops its datagrams from anyone else, and responds to the
 * owner.
 */
public final class LinkedPort {
    /**
     * A session opens a stream for each attempt to connect, and each one lingers for some seconds.
     */
    static final int MAX_STREAMS_OF_CALLER = 64;

    /** A stream takes three terms of shared memory, whose length its sender chooses. */
    private static final int MAX_TERM_LENGTH_OF_CALLER = 1 << 20;

    private static final int TERM_LENGTH_OFFSET = 28;
    private static final int MAX_STREAMS_OVER_UDP = 8_192;

    private final DatagramLinks links;
    private final LinkLoop loop;
    private final InetSocketAddress address;
    private final boolean isIngress;
    private final DatagramLinks.Receiver receiver;
    private final Long2ObjectHashMap<Owner> owners = new Long2ObjectHashMap<>();
    private final List<Claim> claims = new ArrayList<>();
    private int streamsOverUdp;

    private static final class Owner {
        /** Null for a stream over UDP. */
        private LinkPeer peer;

        private InetSocketAddress source;
        private long heardNs;
    }

    LinkedPort(
            final DatagramLinks links,
            final LinkLoop loop,
            final InetSocketAddress address,
            final boolean isIngress,
            final DatagramLinks.Receiver receiver) {
        this.links = links;
        this.loop = loop;
        this.address = address;
        this.isIngress = isIngress;
        this.receiver = receiver;
    }

    /**
     * Tells the nodes that a session's responses are expected here. Other streams need no claim.
     */
    public void onSubscribed(final int streamId) {
        if (streamId >= Claim.FIRST_STREAM) {
            claim(streamId);
        }
    }

    void claim(final int streamId) {
        final Claim claim = new Claim(address, streamId);
        claims.add(claim);
        links.dialed.claim(claim);
    }

    public void onUnsubscribed(final int streamId) {
        final Claim claim = new Claim(address, streamId);
        if (claims.remove(claim)) {
            links.dialed.release(claim);
        }
    }

    /**
     * Returns whether to accept a datagram that has come over UDP, and that ends at its buffer's
     * position.
     */
    public boolean admitsUdp(final ByteBuffer received, final InetSocketAddress source) {
        final boolean isRequired = links.udp().isRequired();
        if (isRequired
                && !(links.udp().allows(source.getAddress())
                        && (links.isOfNode() ? isIngress : claims.isEmpty()))) {
            links.refusals.onRefused(source.getAddress());
            return false;
        }
        final int length = received.position();
        final boolean isAdmitted =
                !Datagrams.isForReceiver(Datagrams.typeOf(received.position(0)))
                        || isOwnedByUdp(Datagrams.streamOf(received), isRequired);
        received.position(length);
        LinkCounts.UDP.add(isAdmitted ? 1 : 0);
        return isAdmitted;
    }

    /**
     * While links are optional, a stream may begin over UDP and continue on a link, so it has no
     * owner yet.
     */
    private boolean isOwnedByUdp(final long stream, final boolean isRequired) {
        Owner owner = owners.get(stream);
        if (owner == null && isRequired && streamsOverUdp < MAX_STREAMS_OVER_UDP) {
            owner = new Owner();
            owners.put(stream, owner);
            streamsOverUdp++;
        }
        if (owner == null || owner.peer != null) {
            return owner == null && !isRequired;
        }
        owner.heardNs = loop.runningNs();
        return true;
    }

    void onLinked(final LinkPeer peer, final int sourcePort, final ByteBuffer datagram) {
        if (!peer.isNode() && !mayBeSentByCaller(datagram)) {
            return;
        }
        final long stream = Datagrams.streamOf(datagram);
        Owner owner = owners.get(stream);
        if (owner == null) {
            if (!peer.isNode() && peer.streams >= MAX_STREAMS_OF_CALLER) {
                return;
            }
            owner = new Owner();
            owners.put(stream, owner);
        } else if (peer.standsFor(owner.peer)) {
            owner.peer.streams--;
        } else {
            return;
        }
        peer.streams++;
        owner.peer = peer;
        // A replay continues a stream from another port.
        if (owner.source == null || owner.source.getPort() != sourcePort) {
            owner.source = peer.addressOf(sourcePort);
        }
        owner.heardNs = loop.runningNs();
        receiver.onDatagram(links.datagram, datagram.remaining(), owner.source);
    }

    private boolean mayBeSentByCaller(final ByteBuffer datagram) {
        return isIngress
                && (!Datagrams.isSetup(datagram)
                        || datagram.remaining() >= SetupFlyweight.HEADER_LENGTH
                                && Datagrams.intAt(datagram, TERM_LENGTH_OFFSET)
                                        <= MAX_TERM_LENGTH_OF_CALLER);
    }

    /**
     * Sends a receiver's frame to the owner of its stream. Returns false if it must go over UDP
     * instead.
     */
    public boolean respond(final ByteBuffer frame, final InetSocketAddress sender) {
        final Owner owner = owners.get(Datagrams.streamOf(frame));
        if (owner == null) {
            return links.udp().isRequired()
                    && (links.isOfNode()
                            || !claims.isEmpty()
                            || !links.udp().allows(sender.getAddress()));
        }
        if (owner.peer != null) {
            owner.peer.send(address.getPort(), owner.source.getPort(), frame);
        }
        return owner.peer != null;
    }

    /** Returns whether this is a session's stream, and a link carries it. */
    public boolean carriesSession(final int sessionId, final int streamId) {
        return DatagramLinks.isOfSession(streamId) && ownerOf(sessionId, streamId) != null;
    }

    /** Returns the peer whose link carries this stream, or null. */
    LinkPeer ownerOf(final int sessionId, final int streamId) {
        final Owner owner = owners.get(Hashing.compoundKey(sessionId, streamId));
        return owner == null ? null : owner.peer;
    }

    /** Forgets the streams whose last datagram is older than this running time. */
    void expire(final long beforeNs) {
        for (final Long2ObjectHashMap<Owner>.ValueIterator all = owners.values().iterator();
                all.hasNext(); ) {
            final Owner owner = all.next();
            if (owner.heardNs < beforeNs) {
                all.remove();
                if (owner.peer == null) {
                    streamsOverUdp--;
                } else {
                    owner.peer.streams--;
                }
            }
        }
    }

    public void close() {
        expire(Long.MAX_VALUE);
        claims.forEach(links.dialed::release);
        claims.clear();
        links.onClosed(this, address.getPort());
    }
}
