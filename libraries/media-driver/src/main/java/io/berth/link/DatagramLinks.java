package io.berth.link;

import io.aeron.protocol.HeaderFlyweight;
import io.berth.config.KnownNodes;
import io.berth.tls.ClusterTls;
import io.berth.tls.IssuedCertificate;
import io.berth.tls.LinkSettings;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.agrona.BitUtil;
import org.agrona.BufferUtil;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Carries a media driver's datagrams to and between nodes over links. A datagram goes to the node
 * that has its address, or to the process that has claimed it. Runs on the driver's only thread.
 */
public final class DatagramLinks implements AutoCloseable {
    /** Aeron Cluster's stream from clients to nodes. */
    public static final int INGRESS_STREAM_ID = 101;

    private static final int MAX_PORT = 65_535;

    /** A stream's owner is remembered for this long after Aeron has dropped the stream. */
    private static final long OWNER_MARGIN_NS = TimeUnit.SECONDS.toNanos(2);

    final UnsafeBuffer datagram;
    final UdpRefusals refusals;
    final DialedNodes dialed;

    private final LinkLoop loop;
    private final UdpRule udp;
    private final Node node;
    private final InetSocketAddress ingress;
    private final ByteBuffer bytes =
            BufferUtil.allocateDirectAligned(LinkPeer.LONGEST_BODY, BitUtil.CACHE_LINE_LENGTH)
                    .order(ByteOrder.LITTLE_ENDIAN);
    private final Int2ObjectHashMap<LinkedPort> ports = new Int2ObjectHashMap<>();
    private final Int2ObjectHashMap<LinkedSender> senders = new Int2ObjectHashMap<>();
    private AcceptedPeers accepted;
    private LinkListener listener;
    private long streamTimeoutNs;
    private int lastSender;

    /** Takes a datagram that has passed the checks. It is valid only during the call. */
    public interface Receiver {
        void onDatagram(UnsafeBuffer datagram, int length, InetSocketAddress source);
    }

    /** Lists the sessions of a node's group. */
    public interface Sessions {
        void forEach(ResponseAddress visitor);
    }

    /** Where a session receives its responses. */
    public interface ResponseAddress {
        void accept(InetSocketAddress address, int streamId);
    }

    /**
     * What a member of a Raft group needs for its links.
     *
     * @param members supplies each member's endpoints, its ingress first, and a new list after a
     *     change.
     * @param hasCallers whether peers without a node's certificate may use the ingress.
     * @param maxPeers the most processes that can have a link to it.
     */
    public record Node(
            String ingress,
            Supplier<List<List<String>>> members,
            Supplier<IssuedCertificate> certificate,
            boolean hasCallers,
            int maxPeers,
            Sessions sessions) {}

    private DatagramLinks(
            final LinkLoop loop,
            final LinkSettings settings,
            final Node node,
            final LinkTls tls,
            final Supplier<List<List<String>>> members,
            final Consumer<String> log) {
        this.loop = loop;
        this.node = node;
        ingress = node == null ? null : DialedNodes.resolve(node.ingress);
        datagram = new UnsafeBuffer(bytes);
        udp = new UdpRule(settings);
        refusals = new UdpRefusals(loop, log);
        dialed =
                new DialedNodes(this, loop, tls, members, settings.isRequired() ? log : line -> {});
        loop.onTick(this::expireStreams);
    }

    /** Begins to open the links of a client or worker. */
    public static DatagramLinks ofClient(
            final LinkLoop loop,
            final LinkSettings settings,
            final ClusterTls cluster,
            final KnownNodes nodes,
            final Consumer<String> log) {
        return new DatagramLinks(
                loop,
                settings,
                null,
                LinkTls.toNode(cluster),
                new MemberLists<>(nodes::addresses, List::of),
                log);
    }

    /**
     * Begins to accept links, and to open those to all members. That includes this one, which has
     * sessions too.
     */
    public static DatagramLinks ofNode(
            final LinkLoop loop,
            final LinkSettings settings,
            final Node node,
            final Consumer<String> log)
            throws IOException {
        final DatagramLinks links =
                new DatagramLinks(
                        loop,
                        settings,
                        node,
                        LinkTls.betweenNodes(node.certificate),
                        node.members,
                        log);
        try {
            links.accepted = new AcceptedPeers(links, loop, settings, node);
            links.listener =
                    new LinkListener(
                            new InetSocketAddress(
                                    links.ingress.getAddress(),
                                    links.ingress.getPort() + LinkSettings.PORT_OFFSET),
                            loop,
                            LinkTls.ofNode(node.certificate),
                            LinkPeer.LONGEST_BODY,
                            links.accepted::onAccepted);
        } catch (final IOException failure) {
            links.close();
            throw failure;
        }
        return links;
    }

    /** Returns whether a stream carries the requests or the responses of a session. */
    public static boolean isOfSession(final int streamId) {
        return streamId == INGRESS_STREAM_ID || streamId >= Claim.FIRST_STREAM;
    }

    public LinkLoop loop() {
        return loop;
    }

    public UdpRule udp() {
        return udp;
    }

    /** Returns why a node cannot be reached, or an empty string. Thread-safe. */
    public String problem() {
        return udp.isRequired() ? dialed.problem() : "";
    }

    boolean isOfNode() {
        return node != null;
    }

    /**
     * Receives at an address to which the driver has bound a socket.
     *
     * @param isEphemeral whether the driver has chosen the port, which others therefore do not
     *     know.
     * @param timeoutNs the silence after which the driver drops a stream.
     */
    public LinkedPort openPort(
            final InetSocketAddress address,
            final boolean isEphemeral,
            final long timeoutNs,
            final Receiver receiver) {
        streamTimeoutNs = timeoutNs;
        final LinkedPort port =
                new LinkedPort(
                        this,
                        loop,
                        address,
                        isOfNode() && node.hasCallers && address.getPort() == ingress.getPort(),
                        receiver);
        ports.put(address.getPort(), port);
        if (isEphemeral && isOfNode()) {
            port.claim(Claim.ALL_STREAMS);
        }
        return port;
    }

    /**
     * The receiver gets the responses of the destinations, whose list the caller keeps up to date.
     */
    public LinkedSender openSender(
            final List<InetSocketAddress> destinations, final Receiver receiver) {
        if (senders.size() >= MAX_PORT) {
            throw new IllegalStateException("a media driver can send to at most 65,535 addresses");
        }
        do {
            lastSender = lastSender % MAX_PORT + 1;
        } while (senders.containsKey(lastSender));
        final LinkedSender sender = new LinkedSender(this, lastSender, destinations, receiver);
        senders.put(lastSender, sender);
        return sender;
    }

    /** Returns whether a link carries this stream to the node's ingress. */
    public boolean isLinked(final int sessionId) {
        return ownerOfIngress(sessionId) != null;
    }

    /**
     * Returns the fingerprint of the CA that the node has shown to the owner of this stream to its
     * ingress, or null if the stream uses UDP. If the link has just closed, it is that of no CA.
     */
    public byte[] authorityShownTo(final int sessionId) {
        final LinkPeer owner = ownerOfIngress(sessionId);
        if (owner == null) {
            return null;
        }
        return owner.link() == null ? new byte[0] : owner.link().ownAuthority();
    }

    /**
     * Returns whether the owner of this stream to the node's ingress may have a session's responses
     * sent to this address. Otherwise a caller could aim them at a Raft port or at another process.
     *
     * @param address null if the response channel is more than an IP address and a port.
     */
    public boolean mayRespondAt(
            final int sessionId, final InetSocketAddress address, final int streamId) {
        final LinkPeer owner = ownerOfIngress(sessionId);
        return (owner == null ? !udp.isRequired() : owner.isNode())
                || address != null
                        && routeTo(address, streamId) == owner
                        && (owner != null || udp.allows(address.getAddress()));
    }

    private LinkPeer ownerOfIngress(final int sessionId) {
        final LinkedPort port = ports.get(ingress.getPort());
        return port == null ? null : port.ownerOf(sessionId, INGRESS_STREAM_ID);
    }

    /** Returns the peer that receives this stream at this address, or null. */
    LinkPeer routeTo(final InetSocketAddress address, final int streamId) {
        // A redirect may name a node that no list has named yet.
        return !isOfNode() && streamId == INGRESS_STREAM_ID
                ? dialed.want(address)
                : knownRouteTo(address, streamId);
    }

    /** Like {@link #routeTo}, but opens no link. */
    LinkPeer knownRouteTo(final InetSocketAddress address, final int streamId) {
        final LinkPeer member = dialed.at(address);
        return member != null || !isOfNode() ? member : accepted.claimant(address, streamId);
    }

    void onDatagram(
            final LinkPeer peer, final DirectBuffer buffer, final int offset, final int length) {
        final int datagramLength = length - LinkPeer.PORTS_LENGTH;
        if (datagramLength < Datagrams.SHORTEST) {
            return;
        }
        final int sourcePort =
                Short.toUnsignedInt(buffer.getShort(offset, ByteOrder.LITTLE_ENDIAN));
        final int port =
                Short.toUnsignedInt(buffer.getShort(offset + Short.BYTES, ByteOrder.LITTLE_ENDIAN));
        buffer.getBytes(offset + LinkPeer.PORTS_LENGTH, datagram, 0, datagramLength);
        final int type = Datagrams.typeOf(bytes.clear().limit(datagramLength));
        if (Datagrams.isForReceiver(type)) {
            final LinkedPort receiver = ports.get(port);
            if (receiver != null) {
                receiver.onLinked(peer, sourcePort, bytes);
            }
        } else if (type != HeaderFlyweight.HDR_TYPE_RTTM) {
            final LinkedSender sender = senders.get(port);
            if (sender != null) {
                sender.onLinked(peer, sourcePort, bytes);
            }
        }
    }

    /** Returns an empty string for a client or worker. */
    String ownIngress() {
        return isOfNode() ? node.ingress : "";
    }

    Link linkFrom(final String otherIngress) {
        return isOfNode() ? accepted.linkFrom(otherIngress) : null;
    }

    void onNodeBack() {
        dialed.hurry();
    }

    void markSessions() {
        node.sessions.forEach(accepted::onSession);
    }

    void onClosed(final LinkedPort port, final int number) {
        ports.remove((Object) number, port);
    }

    void onClosed(final LinkedSender sender) {
        senders.remove((Object) sender.port, sender);
    }

    private void expireStreams() {
        for (final LinkedPort port : ports.values()) {
            port.expire(loop.runningNs() - streamTimeoutNs - OWNER_MARGIN_NS);
        }
    }

    /** Must be called after the driver has closed. */
    @Override
    public void close() {
        CloseHelper.quietCloseAll(listener, loop::flush, dialed::close, loop);
    }
}
