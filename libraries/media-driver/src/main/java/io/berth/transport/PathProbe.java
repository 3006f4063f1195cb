package io.berth.transport;

import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.RttMeasurementFlyweight;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import org.agrona.CloseHelper;

/**
 * Tests whether small and large datagrams reach a media driver's port and return. A probe is one of
 * Aeron's round-trip frames for no stream, so older drivers ignore it, and data frames pass no
 * extra check. The response is the request with one flag set. No method blocks.
 */
public final class PathProbe implements AutoCloseable {
    /** The length of a small probe in bytes. */
    public static final int SMALL = RttMeasurementFlyweight.HEADER_LENGTH;

    /** The receiver ID that marks a probe. */
    private static final long MARK = 0x4265_7274_6850_6174L;

    private final DatagramChannel socket;
    private final ByteBuffer received;
    private boolean hasSmall;
    private boolean hasLarge;

    /**
     * Takes over a socket on which probes of {@link #SMALL} and {@code length} bytes are expected.
     */
    public PathProbe(final DatagramChannel socket, final int length) throws IOException {
        this.socket = socket;
        socket.configureBlocking(false);
        received = ByteBuffer.allocate(length);
    }

    /** Opens a probe of a port. It sends nothing yet. */
    public static PathProbe towards(final InetSocketAddress target, final int length)
            throws IOException {
        if (target.isUnresolved()) {
            throw new UnknownHostException("no address is known for " + target.getHostString());
        }
        final DatagramChannel socket = DatagramChannel.open();
        try {
            return new PathProbe(socket.connect(target), length);
        } catch (final IOException failure) {
            socket.close();
            throw failure;
        }
    }

    /** Returns the local address of the route. */
    public InetAddress source() {
        return socket.socket().getLocalAddress();
    }

    /**
     * Sends both probes. The small one goes last, so that its response ends the wait for the large
     * one.
     */
    public void send() {
        for (final int length : new int[] {received.capacity(), SMALL}) {
            try {
                socket.write(frame(length, 0));
            } catch (final IOException refused) {
                // The missing response reports this.
            }
        }
    }

    /** Reads the responses that have arrived. */
    public void poll() {
        try {
            for (int i = 0;
                    i < DriverSetup.MAX_DATAGRAMS && socket.receive(received.clear()) != null;
                    i++) {
                if (isProbe(received, RttMeasurementFlyweight.REPLY_FLAG)) {
                    hasSmall |= received.position() == SMALL;
                    hasLarge |= !received.hasRemaining();
                }
            }
        } catch (final IOException refused) {
            // The missing response reports this.
        }
    }

    public boolean hasSmall() {
        return hasSmall;
    }

    public boolean hasLarge() {
        return hasLarge;
    }

    @Override
    public void close() {
        CloseHelper.quietClose(socket);
    }

    /** Returns a response of this length, to which nobody responds in turn. */
    public static ByteBuffer response(final int length) {
        return frame(length, RttMeasurementFlyweight.REPLY_FLAG);
    }

    /** Responds if the datagram, which ends at its buffer's position, is a probe. */
    static void echo(
            final ByteBuffer datagram, final DatagramChannel socket, final SocketAddress source) {
        if (isProbe(datagram, 0)) {
            try {
                socket.send(response(datagram.position()), source);
            } catch (final IOException unreachable) {
                // The sender notices that no response arrives.
            }
        }
    }

    private static boolean isProbe(final ByteBuffer datagram, final int flags) {
        final RttMeasurementFlyweight header = new RttMeasurementFlyweight(datagram);
        return datagram.position() >= SMALL
                && header.headerType() == HeaderFlyweight.HDR_TYPE_RTTM
                && header.receiverId() == MARK
                && header.flags() == flags;
    }

    private static ByteBuffer frame(final int length, final int flags) {
        final ByteBuffer bytes = ByteBuffer.allocate(length);
        new RttMeasurementFlyweight(bytes)
                .receiverId(MARK)
                .flags((short) flags)
                .headerType(HeaderFlyweight.HDR_TYPE_RTTM)
                .frameLength(length);
        return bytes;
    }
}
