package io.berth.link;

import io.aeron.protocol.SetupFlyweight;
import io.berth.tls.LinkSettings;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;

/** A node to which this process keeps a link open. */
final class DialedNode extends LinkPeer implements Dialer.Owner {
    private static final long IDLE_NS = TimeUnit.SECONDS.toNanos(3);
    private static final long SILENCE_LIMIT_NS = TimeUnit.SECONDS.toNanos(30);

    /** Successive heartbeats mostly fall into different turns. */
    private static final long TURN_MS = 40;

    private static final int MAX_SETUPS = 8;

    final Dialer dialer;
    final InetSocketAddress ingress;
    private final InetSocketAddress address;

    /** When a list last named this node, or a datagram went to it. */
    long wantedNs;

    /** Why there is no link, or null. */
    String problem;

    /** The ingress address that the node has stated, or null. */
    String self;

    /** When the link last worked. */
    long openNs;

    /** The problem that the log has last named, or null. */
    String reported;

    private final DialedNodes all;

    /** Aeron would repeat these only after 100 ms, which would delay every command. */
    private final ArrayDeque<Setup> setups = new ArrayDeque<>();

    private record Setup(int sourcePort, int port, ByteBuffer datagram) {}

    DialedNode(
            final DialedNodes all,
            final LinkLoop loop,
            final InetSocketAddress ingress,
            final LinkTls tls) {
        this.all = all;
        this.ingress = ingress;
        address =
                new InetSocketAddress(
                        ingress.getAddress(), ingress.getPort() + LinkSettings.PORT_OFFSET);
        dialer = new Dialer(loop, address, tls, LONGEST_BODY, this);
        wantedNs = loop.runningNs();
        openNs = wantedNs;
        dialer.dial();
    }

    /**
     * Two nodes have two links, one opened by each, and use them in turns. TCP holds back all that
     * follows a lost packet, at times for longer than an election waits. Aeron then finds the gap
     * on the other link, and repairs it there.
     */
    @Override
    Link link() {
        final Link own = dialer.link();
        final Link other = self == null ? null : all.linkFrom(self);
        if (own == null || other == null) {
            return own == null ? other : own;
        }
        // With synchronised clocks both nodes choose the same link, so that responses carry TCP's
        // acknowledgements.
        return (System.currentTimeMillis() / TURN_MS % 2 == 0) == all.precedes(self) ? own : other;
    }

    @Override
    boolean isNode() {
        return true;
    }

    String literal() {
        return ingress.getAddress().getHostAddress() + ':' + ingress.getPort();
    }

    String describe() {
        return "TCP port " + address.getPort() + " of " + address.getHostString();
    }

    void tick() {
        dialer.tick(IDLE_NS, SILENCE_LIMIT_NS);
    }

    @Override
    void onLost(final int sourcePort, final int port, final ByteBuffer datagram) {
        if (datagram.remaining() == SetupFlyweight.HEADER_LENGTH && Datagrams.isSetup(datagram)) {
            setups.removeIf(older -> older.sourcePort == sourcePort);
            final ByteBuffer copy =
                    ByteBuffer.allocate(datagram.remaining()).put(datagram.duplicate());
            setups.add(new Setup(sourcePort, port, copy.flip()));
            if (setups.size() > MAX_SETUPS) {
                setups.remove();
            }
        }
    }

    @Override
    public void onOpened(final Link link) {
        all.introduce(link);
        for (int left = setups.size(); left > 0; left--) {
            final Setup setup = setups.remove();
            send(setup.sourcePort, setup.port, setup.datagram);
        }
    }

    @Override
    public void onFrame(
            final int type, final DirectBuffer buffer, final int offset, final int length) {
        all.onFrame(this, type, buffer, offset, length);
    }

    @Override
    public void onFailed(final String reason, final boolean isAbsent) {
        setups.clear();
        all.onFailed(this, reason);
        dialer.dial();
    }
}
