package io.berth.client.transport;

import io.aeron.logbuffer.FrameDescriptor;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;

/**
 * Chooses the frame length of the streams between a client and a worker. On one host, a long
 * datagram costs little more than a short one. Between hosts, the media driver's default applies,
 * because the path's MTU is unknown and firewalls drop IP fragments.
 */
final class FrameLengths {
    /** Aeron allows no frame that is longer than the longest message of its stream. */
    private static final int LONG =
            FrameDescriptor.computeMaxMessageLength(StreamPair.BULK.termLength);

    private static final String LONG_FRAMES = "|mtu=" + LONG;
    private static final boolean LOOPBACK_CARRIES_LONG = loopbackMtu() > LONG;

    private FrameLengths() {}

    /** Returns the channel parameter for a worker's endpoint, which is an IP literal and a port. */
    static String towards(final String endpoint) {
        return LOOPBACK_CARRIES_LONG && isLocal(endpoint.substring(0, endpoint.lastIndexOf(':')))
                ? LONG_FRAMES
                : "";
    }

    /** Returns the channel parameter for responses to a client that sends frames of this length. */
    static String inResponseTo(final int frameLength) {
        return frameLength == LONG ? LONG_FRAMES : "";
    }

    private static boolean isLocal(final String literal) {
        try {
            final InetAddress address = InetAddress.getByName(literal);
            return address.isLoopbackAddress()
                    || NetworkInterface.getByInetAddress(address) != null;
        } catch (final IOException unknown) {
            return false;
        }
    }

    /** Only Linux has an interface of this name. Other systems limit datagrams further. */
    private static int loopbackMtu() {
        try {
            final NetworkInterface loopback = NetworkInterface.getByName("lo");
            return loopback == null ? 0 : loopback.getMTU();
        } catch (final IOException unknown) {
            return 0;
        }
    }
}
