package io.berth.transport;

import static io.aeron.protocol.HeaderFlyweight.HDR_TYPE_DATA;
import static io.aeron.protocol.HeaderFlyweight.HDR_TYPE_PAD;
import static io.aeron.protocol.HeaderFlyweight.HDR_TYPE_RTTM;
import static io.aeron.protocol.HeaderFlyweight.HDR_TYPE_SETUP;

import io.aeron.driver.DataPacketDispatcher;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.media.ImageConnection;
import io.aeron.driver.media.ReceiveChannelEndpoint;
import io.aeron.driver.media.ReceiveDestinationTransport;
import io.aeron.driver.media.UdpChannel;
import io.aeron.driver.media.UdpChannelTransport;
import io.aeron.driver.status.SystemCounterDescriptor;
import io.aeron.exceptions.AeronEvent;
import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.RttMeasurementFlyweight;
import io.aeron.protocol.SetupFlyweight;
import io.berth.config.LocalUsers;
import io.berth.link.DatagramLinks;
import io.berth.link.LinkedPort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.agrona.collections.Hashing;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.AtomicCounter;

/**
 * Reads up to {@link DriverSetup#MAX_DATAGRAMS} datagrams per duty cycle, where Aeron reads one.
 * Runs on the driver's receiver thread.
 */
class DrainingReceiveEndpoint extends ReceiveChannelEndpoint {
    /** Aeron stops responding to a destination's sender after this silence. */
    private static final long SENDER_TIMEOUT_NS = 5_000_000_000L;

    private final SocketWaiter waiter;
    private final ArrivalListener listener;
    private final Predicate<InetAddress> sources;
    private final AtomicCounter bytesReceived;
    private final AtomicCounter invalidPackets;
    private final NanoClock clock;
    private final StatusFilter statuses = new StatusFilter();
    private final StalledPaths stalls;

    /** Null unless this endpoint receives responses on a port that the driver chooses. */
    private final Pinholes pinholes;

    /** Null if the driver has no links. */
    private final DatagramLinks links;

    /** With links, the port of each transport by its index. */
    private final Int2ObjectHashMap<LinkedPort> ports = new Int2ObjectHashMap<>();

    /** Null unless the process belongs to a local cluster. */
    private final SenderCheck senders;

    private long pinholesNs;
    private WatchedSocket socket;
    private DatagramReceiver receiver;
    private UnsafeBuffer wrapped;
    private final DataHeaderFlyweight data = new DataHeaderFlyweight();
    private final SetupFlyweight setup = new SetupFlyweight();
    private final RttMeasurementFlyweight roundTrip = new RttMeasurementFlyweight();

    /**
     * @param waiter watches this endpoint's sockets, or is null if the driver polls.
     * @param sources accepts the allowed source addresses.
     * @param users those who may open a stream.
     */
    DrainingReceiveEndpoint(
            final UdpChannel udpChannel,
            final DataPacketDispatcher dispatcher,
            final AtomicCounter statusIndicator,
            final MediaDriver.Context context,
            final SocketWaiter waiter,
            final Predicate<InetAddress> sources,
            final LocalUsers users,
            final Pinholes pinholes) {
        super(udpChannel, dispatcher, statusIndicator, context);
        this.waiter = waiter;
        this.sources = sources;
        senders = users.isRestricted() ? new SenderCheck(users::receivesAt, new Guarded()) : null;
        links = waiter == null ? null : waiter.links();
        this.pinholes =
                udpChannel.hasExplicitEndpoint() && udpChannel.remoteData().getPort() == 0
                        ? pinholes
                        : null;
        stalls = new StalledPaths(line -> errorHandler.onError(new AeronEvent(line)));
        clock = context.receiverCachedNanoClock();
        pinholesNs = clock.nanoTime();
        listener = waiter == null ? null : waiter.listener();
        invalidPackets = context.systemCounters().get(SystemCounterDescriptor.INVALID_PACKETS);
        bytesReceived = context.systemCounters().get(SystemCounterDescriptor.BYTES_RECEIVED);
    }

    @Override
    public void openDatagramChannel(final AtomicCounter statusIndicator) {
        super.openDatagramChannel(statusIndicator);
        if (pinholes != null) {
            pinholes.open(receiveDatagramChannel);
        }
        if (waiter != null) {
            socket = waiter.add(receiveDatagramChannel);
        }
        openPort(this, 0);
    }

    private void openPort(final UdpChannelTransport transport, final int index) {
        if (links != null) {
            final InetSocketAddress wanted = transport.udpChannel().remoteData();
            ports.put(
                    index,
                    links.openPort(
                            new InetSocketAddress(
                                    wanted.getAddress(),
                                    transport.receiveDatagramChannel().socket().getLocalPort()),
                            wanted.getPort() == 0,
                            context.imageLivenessTimeoutNs(),
                            (buffer, length, source) -> onLinked(buffer, length, source, index)));
        }
    }

    @Override
    public int incRefToStream(final int streamId) {
        final int count = super.incRefToStream(streamId);
        if (count == 1 && ports.containsKey(0)) {
            ports.get(0).onSubscribed(streamId);
        }
        return count;
    }

    @Override
    public int decRefToStream(final int streamId) {
        final int count = super.decRefToStream(streamId);
        if (count == 0 && ports.containsKey(0)) {
            ports.get(0).onUnsubscribed(streamId);
        }
        return count;
    }

    private void onLinked(
            final UnsafeBuffer buffer,
            final int length,
            final InetSocketAddress source,
            final int index) {
        bytesReceived.getAndAddRelease(length);
        try {
            if (isValidFrame(buffer, length)) {
                wrap(buffer);
                receiveHook(buffer, length, source);
                dispatch(buffer, length, source, index);
            }
        } catch (final RuntimeException problem) {
            errorHandler.onError(problem);
        }
    }

    private boolean admitsUdp(
            final UnsafeBuffer buffer, final InetSocketAddress source, final int index) {
        return (links == null || ports.get(index).admitsUdp(buffer.byteBuffer(), source))
                && sources.test(source.getAddress())
                && (senders == null || senders.passes(buffer, source, index));
    }

    private final class Guarded implements SenderCheck.Endpoint {
        @Override
        public Consumer<ByteBuffer> senderTo(final SenderCheck.Opening opening) {
            final DatagramChannel channel = channelOf(opening.transportIndex());
            return datagram -> {
                try {
                    channel.send(datagram, opening.source());
                } catch (final IOException closed) {
                    // A sender that gets no response repeats its frame.
                }
            };
        }

        @Override
        public void open(final SenderCheck.Opening opening) {
            tellOfStream(opening.frame());
            DrainingReceiveEndpoint.super.onSetupMessage(
                    opening.frame(),
                    opening.frame(),
                    SetupFlyweight.HEADER_LENGTH,
                    opening.source(),
                    opening.transportIndex());
        }
    }

    @Override
    protected void send(final ByteBuffer frame, final int length, final ImageConnection[] senders) {
        if (links == null) {
            super.send(frame, length, senders);
            return;
        }
        for (int i = 0; i < senders.length; i++) {
            if (senders[i] != null
                    && hasDestination(i)
                    && (!hasDestinationControl()
                            || clock.nanoTime() - senders[i].timeOfLastActivityNs
                                    < SENDER_TIMEOUT_NS)) {
                send(frame.position(0), length, i, senders[i].controlAddress);
            }
        }
    }

    @Override
    protected void send(
            final ByteBuffer frame,
            final int length,
            final int index,
            final InetSocketAddress sender) {
        if (links == null || ports.containsKey(index) && !ports.get(index).respond(frame, sender)) {
            super.send(frame, length, index, sender);
        }
    }

    @Override
    public int addDestination(final ReceiveDestinationTransport transport) {
        if (waiter != null) {
            waiter.add(transport.receiveDatagramChannel());
        }
        final int index = super.addDestination(transport);
        openPort(transport, index);
        return index;
    }

    @Override
    public void removeDestination(final int transportIndex) {
        if (waiter != null) {
            waiter.remove(destination(transportIndex).receiveDatagramChannel());
        }
        if (links != null) {
            ports.remove(transportIndex).close();
        }
        super.removeDestination(transportIndex);
    }

    @Override
    public void close() {
        if (pinholes != null) {
            pinholes.forget(receiveDatagramChannel);
        }
        ports.values().forEach(LinkedPort::close);
        ports.clear();
        super.close();
        if (waiter != null) {
            waiter.release();
        }
    }

    @Override
    public InetSocketAddress receive(final ByteBuffer buffer) {
        if (socket != null && !waiter.mayBeReadable(socket)) {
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
        return source;
    }

    @Override
    public void receiveHook(
            final UnsafeBuffer buffer, final int length, final InetSocketAddress source) {
        if (listener != null) {
            listener.onFrame(buffer, length);
        }
    }

    @Override
    public boolean isValidFrame(final UnsafeBuffer buffer, final int length) {
        if (!super.isValidFrame(buffer, length)) {
            return false;
        }
        final boolean isWellFormed = DatagramCheck.isWellFormed(buffer, length);
        if (!isWellFormed) {
            invalidPackets.increment();
        }
        return isWellFormed;
    }

    @Override
    public int onDataPacket(
            final DataHeaderFlyweight header,
            final UnsafeBuffer buffer,
            final int length,
            final InetSocketAddress srcAddress,
            final int transportIndex) {
        if (!admitsUdp(buffer, srcAddress, transportIndex)) {
            return drain(buffer, transportIndex);
        }
        tellOfData(header, length);
        return super.onDataPacket(header, buffer, length, srcAddress, transportIndex)
                + drain(buffer, transportIndex);
    }

    @Override
    public void onSetupMessage(
            final SetupFlyweight header,
            final UnsafeBuffer buffer,
            final int length,
            final InetSocketAddress srcAddress,
            final int transportIndex) {
        if (admitsUdp(buffer, srcAddress, transportIndex)) {
            tellOfStream(header);
            super.onSetupMessage(header, buffer, length, srcAddress, transportIndex);
        }
        drain(buffer, transportIndex);
    }

    @Override
    public void onRttMeasurement(
            final RttMeasurementFlyweight header,
            final UnsafeBuffer buffer,
            final int length,
            final InetSocketAddress srcAddress,
            final int transportIndex) {
        if (admitsUdp(buffer, srcAddress, transportIndex)) {
            onRoundTrip(header, buffer, length, srcAddress, transportIndex);
        }
        drain(buffer, transportIndex);
    }

    @Override
    public void sendStatusMessage(
            final ImageConnection[] connections,
            final int sessionId,
            final int streamId,
            final int termId,
            final int termOffset,
            final int window,
            final short flags) {
        if (pinholes != null && clock.nanoTime() - pinholesNs >= Pinholes.RENEW_NS) {
            pinholesNs = clock.nanoTime();
            pinholes.open(receiveDatagramChannel);
        }
        if (flags != 0
                || !statuses.isNeedless(
                        sessionId,
                        streamId,
                        Hashing.compoundKey(termId, termOffset),
                        window,
                        ports.containsKey(0) && ports.get(0).carriesSession(sessionId, streamId),
                        clock.nanoTime())) {
            super.sendStatusMessage(
                    connections, sessionId, streamId, termId, termOffset, window, flags);
        }
    }

    @Override
    public void sendNakMessage(
            final ImageConnection[] connections,
            final int sessionId,
            final int streamId,
            final int termId,
            final int termOffset,
            final int length) {
        super.sendNakMessage(connections, sessionId, streamId, termId, termOffset, length);
        stalls.onRequest(
                connections,
                Hashing.compoundKey(sessionId, streamId),
                Hashing.compoundKey(termId, termOffset),
                length,
                clock.nanoTime());
    }

    private DatagramChannel channelOf(final int transportIndex) {
        return hasDestinationControl()
                ? destination(transportIndex).receiveDatagramChannel()
                : receiveDatagramChannel;
    }

    private void onRoundTrip(
            final RttMeasurementFlyweight header,
            final UnsafeBuffer buffer,
            final int length,
            final InetSocketAddress source,
            final int transportIndex) {
        PathProbe.echo(buffer.byteBuffer(), channelOf(transportIndex), source);
        super.onRttMeasurement(header, buffer, length, source, transportIndex);
    }

    private void tellOfData(final DataHeaderFlyweight header, final int length) {
        if (listener != null && length > DataHeaderFlyweight.HEADER_LENGTH) {
            listener.onData(
                    header.streamId(), (header.flags() & DataHeaderFlyweight.END_FLAG) != 0);
        }
    }

    private void tellOfStream(final SetupFlyweight header) {
        statuses.onSetup(header.sessionId(), header.streamId());
        if (listener != null) {
            listener.onStream();
        }
    }

    /** Reads further datagrams. A follower receives the log on a multi-destination endpoint. */
    private int drain(final UnsafeBuffer buffer, final int transportIndex) {
        final ByteBuffer bytes = buffer.byteBuffer();
        if (bytes == null) {
            return 0;
        }
        wrap(buffer);
        int received = 0;
        for (int i = 1; i < DriverSetup.MAX_DATAGRAMS; i++) {
            final InetSocketAddress source =
                    hasDestinationControl()
                            ? destination(transportIndex).receive(bytes)
                            : receive(bytes);
            if (source == null) {
                break;
            }
            final int length = bytes.position();
            bytesReceived.getAndAddRelease(length); // the driver counts the first one
            if (isValidFrame(buffer, length) && admitsUdp(buffer, source, transportIndex)) {
                receiveHook(buffer, length, source);
                received += dispatch(buffer, length, source, transportIndex);
            }
        }
        return received;
    }

    private int dispatch(
            final UnsafeBuffer buffer,
            final int length,
            final InetSocketAddress source,
            final int transportIndex) {
        switch (FrameDescriptor.frameType(buffer, 0)) {
            case HDR_TYPE_DATA:
            case HDR_TYPE_PAD:
                tellOfData(data, length);
                return super.onDataPacket(data, buffer, length, source, transportIndex);
            case HDR_TYPE_SETUP:
                tellOfStream(setup);
                super.onSetupMessage(setup, buffer, length, source, transportIndex);
                return length;
            case HDR_TYPE_RTTM:
                onRoundTrip(roundTrip, buffer, length, source, transportIndex);
                return length;
            default:
                return 0;
        }
    }

    /** Points the flyweights at the buffer of the driver's poller or of its links. */
    private void wrap(final UnsafeBuffer buffer) {
        if (wrapped != buffer) {
            wrapped = buffer;
            data.wrap(buffer);
            setup.wrap(buffer);
            roundTrip.wrap(buffer);
        }
    }
}
