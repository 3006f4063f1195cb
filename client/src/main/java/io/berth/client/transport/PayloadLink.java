package io.berth.client.transport;

import io.berth.client.protocol.TransferOutput;
import io.berth.client.protocol.WorkerOrigin;
import io.berth.link.Dialer;
import io.berth.link.FrameType;
import io.berth.link.Link;
import io.berth.link.LinkTls;
import io.berth.schemas.payload.MessageHeaderDecoder;
import io.berth.schemas.payload.ResultAckDecoder;
import io.berth.schemas.payload.RunDecoder;
import java.net.InetSocketAddress;
import java.nio.ByteOrder;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;

/** A client's link to one worker. It costs nothing at rest, and reconnects when it is next used. */
final class PayloadLink implements Dialer.Owner {
    /**
     * The length of HELLO in both directions: the link's version, the kind of link, and the
     * schema's version.
     */
    static final int HELLO_LENGTH = 4;

    /** Like Aeron's streams, a link outlasts a stall of a worker that keeps its lease. */
    private static final long SILENCE_LIMIT_NS = TimeUnit.SECONDS.toNanos(6);

    /** A worker counts as unreachable after this many failed attempts in a row. */
    private static final int REPORTED_FAILURES = 5;

    private final StreamPair kind;
    private final InetSocketAddress address;
    private final Dialer dialer;
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final WorkerOrigin origin;
    private final PayloadConnections.Handler handler;
    private int version = TransferOutput.NOT_CONNECTED;
    private String failure = "";
    private boolean isAbsent;
    private int failures;
    private boolean isReported;

    PayloadLink(
            final PeerLinks links,
            final StreamPair kind,
            final InetSocketAddress address,
            final String worker,
            final WorkerOrigin origin,
            final PayloadConnections.Handler handler) {
        this.origin = origin;
        this.kind = kind;
        this.address = address;
        this.handler = handler;
        dialer =
                new Dialer(
                        links.payloads(),
                        address,
                        LinkTls.toWorker(links.choice().tls(), worker),
                        PayloadChannels.MAX_MESSAGE_LENGTH,
                        this);
    }

    static void sendHello(final Link link, final int kind) {
        link.begin(FrameType.HELLO, HELLO_LENGTH)
                .put((byte) FrameType.VERSION)
                .put((byte) kind)
                .putShort((short) RunDecoder.SCHEMA_VERSION);
    }

    boolean offer(final DirectBuffer message, final int length) {
        if (!isOpen()) {
            return false;
        }
        // The next Run carries an acknowledgement along, which saves the worker a wake-up.
        return header.wrap(message, 0).templateId() == ResultAckDecoder.TEMPLATE_ID
                ? dialer.link().hold(FrameType.MESSAGE, message, 0, length)
                : dialer.link().send(FrameType.MESSAGE, message, 0, length);
    }

    boolean hasRoom() {
        return isOpen() && dialer.link().hasRoom();
    }

    int version() {
        return isOpen() ? version : TransferOutput.NOT_CONNECTED;
    }

    private boolean isOpen() {
        dialer.dial();
        return dialer.link() != null && version != TransferOutput.NOT_CONNECTED;
    }

    /** Returns whether the last attempt found nothing at the worker's port for links. */
    boolean isAbsent() {
        return isAbsent;
    }

    String problem() {
        return dialer.link() != null
                ? ""
                : "the client had no link to the worker on TCP port %s of %s%s"
                        .formatted(
                                address.getPort(),
                                address.getHostString(),
                                failure.isEmpty() ? "" : ": " + failure);
    }

    /** Tests the link. Returns true once for each period in which the worker is unreachable. */
    boolean tick() {
        dialer.tick(Long.MAX_VALUE, SILENCE_LIMIT_NS);
        final boolean isNews = failures >= REPORTED_FAILURES && !isReported;
        isReported |= isNews;
        return isNews;
    }

    @Override
    public void onOpened(final Link link) {
        version = TransferOutput.NOT_CONNECTED;
        isAbsent = false;
        failures = 0;
        isReported = false;
        sendHello(link, kind.ordinal());
    }

    @Override
    public void onFrame(
            final int type, final DirectBuffer buffer, final int offset, final int length) {
        if (type == FrameType.MESSAGE) {
            handler.onMessage(origin, buffer, offset, length);
        } else if (type == FrameType.HELLO && length >= HELLO_LENGTH) {
            version = Short.toUnsignedInt(buffer.getShort(offset + 2, ByteOrder.LITTLE_ENDIAN));
        }
    }

    @Override
    public void onFailed(final String reason, final boolean isPortAbsent) {
        failure = reason;
        failures++;
        isAbsent = isPortAbsent;
    }

    void close() {
        dialer.close();
    }
}
