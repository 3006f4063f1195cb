package io.berth.link;

import io.berth.tls.IssuedCertificate;
import io.berth.tls.LinkSettings;
import java.net.InetSocketAddress;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;
import org.agrona.collections.Hashing;
import org.agrona.collections.Long2ObjectHashMap;

/** The processes that have opened a link to this node, and the responses that each has claimed. */
final class AcceptedPeers {
    static final int MAX_CLAIMS = 16;

    /** The most links that have finished their handshake, but have not sent HELLO. */
    static final int MAX_NAMELESS = 256;

    /** A silent peer is forgotten after this time, whether or not its link is still open. */
    private static final long SILENCE_NS = TimeUnit.SECONDS.toNanos(30);

    private static final long CHECK_NS = TimeUnit.SECONDS.toNanos(1);

    private final Supplier<IssuedCertificate> certificate;
    private final DatagramLinks links;
    private final LinkLoop loop;
    private final LinkSettings settings;
    private final Supplier<List<List<String>>> members;
    private final int maxPeers;
    private final String self;
    private final Set<Link> nameless = new LinkedHashSet<>();
    private final Link.Handler introduction = new Introduction();
    private final Map<ProcessId, Peer> peers = new HashMap<>();
    private final Long2ObjectHashMap<Held> sessionClaims = new Long2ObjectHashMap<>();
    private final Map<InetSocketAddress, Held> nodeClaims = new HashMap<>();
    private final Map<String, Link> fromNodes = new HashMap<>();
    private List<List<String>> announced;
    private long checkedNs;

    /** The role is a part of it, so that no caller can take a node's place. */
    private record ProcessId(long high, long low, boolean isNode) {}

    private record Held(Claim claim, Peer peer) {}

    AcceptedPeers(
            final DatagramLinks links,
            final LinkLoop loop,
            final LinkSettings settings,
            final DatagramLinks.Node node) {
        this.links = links;
        this.loop = loop;
        this.settings = settings;
        members = node.members();
        certificate = node.certificate();
        maxPeers = node.maxPeers();
        self = node.ingress();
        announced = members.get();
        loop.onTick(this::tick);
    }

    void onAccepted(final Link link) {
        link.handler(introduction);
        nameless.add(link);
        if (nameless.size() > MAX_NAMELESS) {
            final Link oldest = nameless.iterator().next();
            nameless.remove(oldest);
            oldest.close("it has sent no HELLO");
        }
    }

    /** Returns the peer that has claimed this stream at this address, or null. */
    LinkPeer claimant(final InetSocketAddress address, final int streamId) {
        final Held held = held(address, streamId);
        return held != null && held.claim.address().equals(address) ? held.peer : null;
    }

    Link linkFrom(final String ingress) {
        final Link link = fromNodes.get(ingress);
        return link != null && link.isOpen() ? link : null;
    }

    /**
     * Notes that a session's responses go to this claim, so that its peer is the last to make way.
     */
    void onSession(final InetSocketAddress address, final int streamId) {
        if (claimant(address, streamId) instanceof Peer peer) {
            peer.hasSession = true;
        }
    }

    private Held held(final InetSocketAddress address, final int streamId) {
        return streamId >= Claim.FIRST_STREAM
                ? sessionClaims.get(Hashing.compoundKey(address.getPort(), streamId))
                : nodeClaims.get(address);
    }

    private void onHello(final Link link, final ProcessId id) {
        if (!peers.containsKey(id) && peers.size() >= maxPeers) {
            evict();
        }
        final Peer peer = peers.computeIfAbsent(id, Peer::new);
        if (peer.link != null) {
            peer.link.close("a new link has replaced it");
        }
        peer.releaseAll();
        peer.link = link;
        link.handler(peer);
        announcement().send(link);
        if (id.isNode) {
            links.onNodeBack();
        }
    }

    /** Drops a peer without a link, or else the oldest one without a session. */
    private void evict() {
        final List<Peer> candidates =
                peers.values().stream()
                        .filter(peer -> peer.link() == null || !peer.isNode())
                        .toList();
        if (candidates.stream().allMatch(peer -> peer.link() != null)) {
            candidates.forEach(peer -> peer.hasSession = false);
            links.markSessions();
        }
        candidates.stream()
                .min(
                        Comparator.comparing((final Peer peer) -> peer.link() != null)
                                .thenComparing(peer -> peer.hasSession)
                                .thenComparingLong(peer -> peer.sinceNs))
                .ifPresent(peer -> peers.remove(peer.id).end("this node has too many links"));
    }

    private Announcement announcement() {
        return new Announcement(
                settings.isRequired(),
                settings.except(),
                announced.stream().map(one -> one.get(0)).toList(),
                self);
    }

    /** Closes the links of former nodes. A rightful one connects again with its new certificate. */
    private void expel(final IssuedCertificate own) {
        for (final Peer peer : peers.values()) {
            if (peer.link.isDisownedBy(own)) {
                peer.link.close("its certificate is no longer valid");
            }
        }
    }

    private void tick() {
        if (!peers.isEmpty() && loop.runningNs() - checkedNs >= CHECK_NS) {
            checkedNs = loop.runningNs();
            Handshakes.execute(
                    thread -> {
                        final IssuedCertificate own = certificate.get();
                        loop.execute(() -> expel(own));
                    });
        }
        if (members.get() != announced) {
            announced = members.get();
            final Announcement news = announcement();
            peers.values().stream()
                    .filter(peer -> peer.link() != null)
                    .forEach(peer -> news.send(peer.link));
        }
        peers.values().removeIf(Peer::expires);
        fromNodes.values().removeIf(link -> !link.isOpen());
        for (final Link link : nameless) {
            if (link.silentNs() > SILENCE_NS) {
                link.close("it has sent no HELLO");
            }
        }
    }

    private final class Introduction implements Link.Handler {
        @Override
        public void onFrame(
                final Link link,
                final int type,
                final DirectBuffer buffer,
                final int offset,
                final int length) {
            nameless.remove(link);
            if (type != FrameType.HELLO || length < 1 + DialedNodes.ID_LENGTH) {
                link.close("its first frame is not HELLO");
            } else {
                onHello(
                        link,
                        new ProcessId(
                                buffer.getLong(offset + 1, ByteOrder.LITTLE_ENDIAN),
                                buffer.getLong(offset + 1 + Long.BYTES, ByteOrder.LITTLE_ENDIAN),
                                link.isOfNode()));
                if (link.isOfNode()) {
                    final int at = 1 + DialedNodes.ID_LENGTH;
                    fromNodes.put(
                            buffer.getStringWithoutLengthUtf8(offset + at, length - at), link);
                }
            }
        }

        @Override
        public void onClosed(final Link link, final String reason) {
            nameless.remove(link);
        }
    }

    private final class Peer extends LinkPeer implements Link.Handler {
        private final ProcessId id;
        private final List<Claim> claims = new ArrayList<>();
        private final long sinceNs = System.nanoTime();
        private Link link;
        private boolean hasSession;

        Peer(final ProcessId id) {
            this.id = id;
        }

        @Override
        Link link() {
            return link.isOpen() ? link : null;
        }

        @Override
        boolean isNode() {
            return id.isNode;
        }

        @Override
        public void onFrame(
                final Link from,
                final int type,
                final DirectBuffer buffer,
                final int offset,
                final int length) {
            if (type == FrameType.DATAGRAM) {
                links.onDatagram(this, buffer, offset, length);
            } else if (type == FrameType.CLAIM || type == FrameType.RELEASE) {
                final Claim claim = Claim.read(buffer, offset, length);
                if (claim == null) {
                    from.close("it sent a malformed claim");
                } else if (type == FrameType.CLAIM) {
                    take(claim);
                } else if (claims.remove(claim)) {
                    release(claim);
                }
            }
        }

        private void take(final Claim claim) {
            final InetSocketAddress address = claim.address();
            if (claims.contains(claim)) {
                return;
            }
            if (claims.size() >= MAX_CLAIMS || claim.streamId() < Claim.FIRST_STREAM && !isNode()) {
                link.close("it claims more than it may");
            } else if (claim.streamId() < Claim.FIRST_STREAM) {
                // A node that has restarted may get the port of its earlier process.
                nodeClaims.put(address, new Held(claim, this));
                claims.add(claim);
            } else if (held(address, claim.streamId()) == null) {
                sessionClaims.put(
                        Hashing.compoundKey(address.getPort(), claim.streamId()),
                        new Held(claim, this));
                claims.add(claim);
            }
        }

        private void release(final Claim claim) {
            if (claim.streamId() >= Claim.FIRST_STREAM) {
                sessionClaims.remove(
                        Hashing.compoundKey(claim.address().getPort(), claim.streamId()));
            } else {
                nodeClaims.remove(claim.address(), new Held(claim, this));
            }
        }

        void releaseAll() {
            claims.forEach(this::release);
            claims.clear();
        }

        boolean expires() {
            final boolean isOver = link.silentNs() > SILENCE_NS;
            if (isOver) {
                end("it has fallen silent");
            }
            return isOver;
        }

        void end(final String reason) {
            link.close(reason);
            releaseAll();
        }

        @Override
        public void onClosed(final Link closed, final String reason) {
            // The peer stays, so that its next link continues its streams.
        }
    }
}
