package io.berth.client.warmup;

import io.berth.client.transport.BalancerSession;
import io.berth.client.transport.ClusterLinkHandler;
import io.berth.schemas.protocol.MessageHeaderDecoder;
import io.berth.schemas.protocol.MessageHeaderEncoder;
import io.berth.tls.LinkSettings;
import io.berth.transport.FreePorts;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.Arrays;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.sbe.MessageEncoderFlyweight;

/** A link whose balancer is played in memory, so that the cluster sees nothing of a warm-up. */
public abstract class StandInLink implements BalancerSession {
    public static final String HOST = "127.0.0.1";

    /** Contexts require an address of a node. Nothing is sent there. */
    public static final String INGRESS = "0=" + HOST + ":1";

    protected static final long TERM = 1;

    /** The ID of the only client, worker, function and key. */
    protected static final long ID = 1;

    protected static final int FEATURE_LEVEL = 5;
    protected static final long TIMEOUT_NS = 30_000_000_000L;
    private static final int MAX_PORT = 65_535;
    private static final int MAX_MESSAGE_LENGTH = 1_024;

    /** Is cleared after each message, so fields that are not set are 0. */
    protected final UnsafeBuffer out = new UnsafeBuffer(new byte[MAX_MESSAGE_LENGTH]);

    protected final MessageHeaderEncoder outHeader = new MessageHeaderEncoder();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final ArrayDeque<UnsafeBuffer> responses = new ArrayDeque<>();
    private final ClusterLinkHandler handler;
    private long egressNumber;
    private boolean isConnected;

    protected StandInLink(final ClusterLinkHandler handler) {
        this.handler = handler;
    }

    /** Returns a free ephemeral port for which the other ports of a worker are free too. */
    public static int freePortPair() throws IOException {
        while (true) {
            try (DatagramSocket socket = new DatagramSocket(0, InetAddress.getByName(HOST))) {
                final int port = socket.getLocalPort();
                if (port <= MAX_PORT - LinkSettings.PORT_OFFSET
                        && FreePorts.isFree(port + 1)
                        && FreePorts.isFree(port + LinkSettings.PORT_OFFSET)) {
                    return port;
                }
            }
        }
    }

    /** Handles a message to the balancer, whose header is already wrapped. */
    protected abstract void onMessage(DirectBuffer buffer, int offset, MessageHeaderDecoder head);

    /** Plays the other end of the payload streams, and returns the work count. */
    protected abstract int pollPeer(long nowNs);

    /** Whether messages in memory wait for that other end. */
    protected boolean hasPeerMessages() {
        return false;
    }

    protected final long nextEgressNumber() {
        return ++egressNumber;
    }

    /** Queues a message in {@link #out}, because a link must not call back during an offer. */
    protected final void respond(final MessageEncoderFlyweight message) {
        responses.add(new UnsafeBuffer(Arrays.copyOf(out.byteArray(), message.limit())));
        Arrays.fill(out.byteArray(), (byte) 0);
    }

    @Override
    public final boolean offer(final DirectBuffer buffer, final int offset, final int length) {
        onMessage(buffer, offset, header.wrap(buffer, offset));
        return true;
    }

    @Override
    public final int poll(final long timeNs) {
        if (!isConnected) {
            isConnected = true;
            handler.onConnected(timeNs, ID, TERM);
        }
        final int due = responses.size();
        for (int i = 0; i < due; i++) {
            final UnsafeBuffer message = responses.remove();
            handler.onMessage(
                    timeNs, header.wrap(message, 0).templateId(), message, 0, message.capacity());
        }
        return due + pollPeer(timeNs);
    }

    @Override
    public final boolean isConnected() {
        return isConnected;
    }

    @Override
    public final boolean isSettled() {
        return responses.isEmpty() && !hasPeerMessages();
    }

    @Override
    public final void reconnect(final long timeNs) {}

    @Override
    public void seek(final long timeNs) {}

    @Override
    public final void heard() {}

    @Override
    public final long malformed() {
        return 0;
    }

    @Override
    public final long sessions() {
        return 1;
    }

    @Override
    public final long failedAttempts() {
        return 0;
    }

    @Override
    public final String lastFailure() {
        return "";
    }

    @Override
    public final boolean sessionsTaken() {
        return false;
    }

    /** The streams close with their Aeron client. */
    @Override
    public void close() {}
}
