package io.berth.transport;

import static io.aeron.protocol.HeaderFlyweight.HDR_TYPE_ERR;
import static io.aeron.protocol.HeaderFlyweight.HDR_TYPE_NAK;
import static io.aeron.protocol.HeaderFlyweight.HDR_TYPE_RSP_SETUP;
import static io.aeron.protocol.HeaderFlyweight.HDR_TYPE_RTTM;
import static io.aeron.protocol.HeaderFlyweight.HDR_TYPE_SM;

import io.aeron.ChannelUri;
import io.aeron.driver.DriverConductorProxy;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.NetworkPublication;
import io.aeron.driver.media.SendChannelEndpoint;
import io.aeron.driver.media.UdpChannel;
import io.aeron.exceptions.AeronException;
import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.protocol.ErrorFlyweight;
import io.aeron.protocol.NakFlyweight;
import io.aeron.protocol.ResponseSetupFlyweight;
import io.aeron.protocol.RttMeasurementFlyweight;
import io.aeron.protocol.StatusMessageFlyweight;
import io.berth.link.DatagramLinks;
import io.berth.link.LinkedSender;
import io.berth.link.LinkedSender.Outcome;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.AtomicCounter;

/**
 * Reads up to {@link DriverSetup#MAX_DATAGRAMS} control messages from receivers per poll, where
 * Aeron reads one. Runs on the driver's sender thread.
 */
public class DrainingSendEndpoint extends SendChannelEndpoint {
    private final SocketWaiter waiter;
    private final NanoClock clock;
    private final HeartbeatFilter heartbeats = new HeartbeatFilter();
    private final LinkedHeartbeats linkedHeartbeats = new LinkedHeartbeats();
    private final Cork cork;
    private final Pinholes pinholes;
    private final SendBurst burst;
    private final ResponseHandshake handshake;

    /** Null if the driver has no links. */
    private final LinkedSender linked;

    /** The addresses of a multi-destination channel, whose sends Aeron would keep to itself. */
    private final Destinations destinations = new Destinations();

    /**
     * Whether the socket has no address. Aeron needs one to register, even if only links are used.
     */
    private boolean isUnbound;

    private DriverConductorProxy conductor;
    private WatchedSocket socket;
    private DatagramBatch.Socket batching;
    private DatagramReceiver receiver;
    private UnsafeBuffer wrapped;
    private final NakFlyweight nak = new NakFlyweight();
    private final StatusMessageFlyweight status = new StatusMessageFlyweight();
    private final ErrorFlyweight error = new ErrorFlyweight();
    private final RttMeasurementFlyweight roundTrip = new RttMeasurementFlyweight();
    private final ResponseSetupFlyweight responseSetup = new ResponseSetupFlyweight();

    /** The waiter watches this endpoint's socket, and is null if the driver polls. */
    public DrainingSendEndpoint(
            final UdpChannel channel,
            final AtomicCounter statusIndicator,
            final MediaDriver.Context context,
            final SocketWaiter waiter) {
        this(channel, statusIndicator, context, waiter, null);
    }

    DrainingSendEndpoint(
            final UdpChannel channel,
            final AtomicCounter statusIndicator,
            final MediaDriver.Context context,
            final SocketWaiter waiter,
            final Pinholes pinholes) {
        super(channel, statusIndicator, context);
        this.pinholes = pinholes;
        this.waiter = waiter;
        clock = context.senderCachedNanoClock();
        burst = waiter == null ? null : new SendBurst(waiter, clock, context.countedErrorHandler());
        final CorkRule rule = waiter == null ? null : waiter.corkRule(channel);
        cork = rule == null ? null : new Cork(rule, context.mtuLength(), this::transmit);
        handshake =
                waiter != null && channel.isResponseControlMode()
                        ? new ResponseHandshake(context)
                        : null;
        linked =
                waiter == null || waiter.links() == null
                        ? null
                        : waiter.links().openSender(destinations.addresses, this::onLinked);
        if (linked != null) {
            conductor = (DriverConductorProxy) AeronMember.CONDUCTOR_PROXY.read(context);
        }
        if (connectAddress != null) {
            destinations.addresses.add(connectAddress);
        }
    }

    @Override
    public void registerForSend(final NetworkPublication publication) {
        super.registerForSend(publication);
        if (pinholes != null
                && connectAddress != null
                && publication.streamId() == DatagramLinks.INGRESS_STREAM_ID) {
            pinholes.onIngress(connectAddress);
        }
        if (burst != null) {
            burst.onAdded(publication);
        }
        if (handshake != null) {
            handshake.onAdded(publication);
        }
    }

    @Override
    public void unregisterForSend(final NetworkPublication publication) {
        super.unregisterForSend(publication);
        if (burst != null) {
            burst.onRemoved(publication);
        }
        if (handshake != null) {
            handshake.onRemoved(publication);
        }
    }

    @Override
    public void openDatagramChannel(final AtomicCounter statusIndicator) {
        if (linked == null || connectAddress == null) {
            openSocket(statusIndicator);
        } else {
            openBesideLink();
        }
        if (waiter != null && !isUnbound) {
            socket = waiter.add(receiveDatagramChannel);
            batching =
                    udpChannel.isMultiDestination()
                            ? null
                            : DatagramBatch.Socket.of(sendDatagramChannel);
        }
    }

    private void openBesideLink() {
        try {
            if (linked.mayUseUdp(connectAddress)) {
                openSocket(null);
                return;
            }
        } catch (final AeronException unreachable) {
            // A peer behind NAT names an address to which no route leads, and only its link reaches
            // it.
        }
        try {
            sendDatagramChannel = DatagramChannel.open(udpChannel.protocolFamily());
            receiveDatagramChannel = sendDatagramChannel;
            sendDatagramChannel.configureBlocking(false);
            isUnbound = true;
        } catch (final IOException failure) {
            throw new AeronException(
                    "cannot open a socket for " + udpChannel.originalUriString(), failure);
        }
    }

    @Override
    public void updateEndpoint(
            final InetSocketAddress address, final AtomicCounter statusIndicator) {
        destinations.addresses.set(0, address);
        if (isUnbound) {
            connectAddress = address;
        } else {
            super.updateEndpoint(address, statusIndicator);
        }
    }

    @Override
    public void addDestination(
            final ChannelUri uri, final InetSocketAddress address, final long id) {
        super.addDestination(uri, address, id);
        destinations.add(uri, address, id);
    }

    @Override
    public void removeDestination(final ChannelUri uri, final InetSocketAddress address) {
        super.removeDestination(uri, address);
        destinations.remove(address);
    }

    @Override
    public void removeDestination(final long id) {
        super.removeDestination(id);
        destinations.remove(id);
    }

    @Override
    public void resolutionChange(final String endpoint, final InetSocketAddress address) {
        super.resolutionChange(endpoint, address);
        destinations.move(endpoint, address);
    }

    void openSocket(final AtomicCounter statusIndicator) {
        super.openDatagramChannel(statusIndicator);
    }

    @Override
    public void close() {
        if (cork != null) {
            cork.close();
        }
        if (linked != null) {
            linked.close();
        }
        super.close();
        if (waiter != null) {
            burst.close();
            waiter.release();
        }
    }

    /** Sends or corks a frame. A redundant heartbeat is dropped but reported as sent. */
    @Override
    public int send(final ByteBuffer frame) {
        if (isNeedless(frame)) {
            return frame.remaining();
        }
        if (burst != null) {
            burst.onDatagram(frame);
        }
        if (cork == null) {
            return transmit(frame);
        }
        final int sent = cork.send(frame, clock.nanoTime());
        if (!cork.isEmpty()) {
            waiter.watch(cork);
        }
        return sent;
    }

    private boolean isNeedless(final ByteBuffer frame) {
        return heartbeats.isNeedless(frame, clock.nanoTime())
                || linked != null
                        && linked.isOnlyWay()
                        && linkedHeartbeats.isNeedless(frame, clock.nanoTime());
    }

    /** Sends a frame of a response channel. */
    @Override
    public int send(final ByteBuffer frame, final InetSocketAddress address) {
        if (heartbeats.isNeedless(frame, clock.nanoTime())) {
            return frame.remaining();
        }
        if (burst != null) {
            burst.onDatagram(frame);
        }
        final int length = frame.remaining();
        return linked != null && linked.send(frame, address) != Outcome.UDP
                        || addToBatch(frame, address)
                ? length
                : super.send(frame, address);
    }

    private int transmit(final ByteBuffer datagram) {
        final int length = datagram.remaining();
        if (linked != null && connectAddress == null) {
            sendToAll(datagram);
            return length;
        }
        final Outcome outcome =
                linked == null ? Outcome.UDP : linked.send(datagram, connectAddress);
        if (outcome != Outcome.UDP || isUnbound) {
            return outcome == Outcome.FULL ? 0 : length;
        }
        return addToBatch(datagram, connectAddress) ? length : super.send(datagram);
    }

    /**
     * A member whose link is full asks for the datagram again. A short send would stall the others.
     */
    private void sendToAll(final ByteBuffer datagram) {
        final int position = datagram.position();
        for (int i = 0; i < destinations.addresses.size(); i++) {
            final InetSocketAddress address = destinations.addresses.get(i);
            if (linked.send(datagram.position(position), address) == Outcome.UDP) {
                super.send(datagram, address);
            }
        }
    }

    private void onLinked(
            final UnsafeBuffer buffer, final int length, final InetSocketAddress source) {
        try {
            if (isValidFrame(buffer, length)) {
                wrap(buffer);
                receiveHook(buffer, length, source);
                dispatch(buffer, length, source);
            }
        } catch (final RuntimeException problem) {
            errorHandler.onError(problem);
        }
    }

    private boolean addToBatch(final ByteBuffer datagram, final InetSocketAddress address) {
        return batching != null
                && address != null
                && !waiter.retryBatch()
                && burst.isRunning()
                && waiter.batch().add(batching, datagram, address);
    }

    @Override
    public InetSocketAddress receive(final ByteBuffer buffer) {
        if (isUnbound || socket != null && !waiter.mayBeReadable(socket)) {
            return null;
        }
        if (receiver == null) {
            receiver = DatagramReceiver.of(receiveDatagramChannel, udpChannel.protocolFamily());
        }
        final InetSocketAddress source =
                receiver.isUsable() ? receiver.receive(buffer) : super.receive(buffer);
        if (socket != null) {
            socket.isReadable = source != null;
        }
        // A connected socket receives from its peer, under the address by which it is routed.
        return source == null
                        || linked == null
                        || linked.admitsUdp(
                                buffer, connectAddress == null ? source : connectAddress)
                ? source
                : null;
    }

    @Override
    public void receiveHook(
            final UnsafeBuffer buffer, final int length, final InetSocketAddress source) {
        if (waiter != null && waiter.listener() != null) {
            waiter.listener().onFrame(buffer, length);
        }
    }

    @Override
    public void onStatusMessage(
            final StatusMessageFlyweight message,
            final UnsafeBuffer buffer,
            final int length,
            final InetSocketAddress srcAddress,
            final DriverConductorProxy conductorProxy) {
        conductor = conductorProxy;
        onStatus(message, buffer, length, srcAddress);
        drain(buffer);
    }

    private void onStatus(
            final StatusMessageFlyweight message,
            final UnsafeBuffer buffer,
            final int length,
            final InetSocketAddress source) {
        super.onStatusMessage(message, buffer, length, source, conductor);
        if (handshake != null) {
            handshake.onStatusMessage(message);
        }
    }

    /** Drains only after a status message, which always precedes NAKs, has set the conductor. */
    @Override
    public void onNakMessage(
            final NakFlyweight message,
            final UnsafeBuffer buffer,
            final int length,
            final InetSocketAddress srcAddress) {
        super.onNakMessage(message, buffer, length, srcAddress);
        if (conductor != null) {
            drain(buffer);
        }
    }

    @Override
    public void onRttMeasurement(
            final RttMeasurementFlyweight message,
            final UnsafeBuffer buffer,
            final int length,
            final InetSocketAddress source) {
        if (udpChannel.isResponseControlMode()) {
            PathProbe.echo(buffer.byteBuffer(), sendDatagramChannel, source);
        }
        super.onRttMeasurement(message, buffer, length, source);
    }

    private void drain(final UnsafeBuffer buffer) {
        final ByteBuffer bytes = buffer.byteBuffer();
        if (bytes == null) {
            return;
        }
        wrap(buffer);
        for (int i = 1; i < DriverSetup.MAX_DATAGRAMS; i++) {
            final InetSocketAddress source = receive(bytes);
            if (source == null) {
                break;
            }
            final int length = bytes.position();
            if (isValidFrame(buffer, length)) {
                receiveHook(buffer, length, source);
                dispatch(buffer, length, source);
            }
        }
    }

    private void dispatch(
            final UnsafeBuffer buffer, final int length, final InetSocketAddress source) {
        switch (FrameDescriptor.frameType(buffer, 0)) {
            case HDR_TYPE_SM:
                onStatus(status, buffer, length, source);
                break;
            case HDR_TYPE_NAK:
                super.onNakMessage(nak, buffer, length, source);
                break;
            case HDR_TYPE_ERR:
                onError(error, buffer, length, source, conductor);
                break;
            case HDR_TYPE_RTTM:
                onRttMeasurement(roundTrip, buffer, length, source);
                break;
            case HDR_TYPE_RSP_SETUP:
                onResponseSetup(responseSetup, buffer, length, source, conductor);
                break;
            default:
                break;
        }
    }

    /** Points the flyweights at the buffer of the driver's poller or of its links. */
    private void wrap(final UnsafeBuffer buffer) {
        if (wrapped != buffer) {
            wrapped = buffer;
            nak.wrap(buffer);
            status.wrap(buffer);
            error.wrap(buffer);
            roundTrip.wrap(buffer);
            responseSetup.wrap(buffer);
        }
    }
}
