package io.berth.client.transport;

import io.aeron.logbuffer.FrameDescriptor;
import io.berth.transport.PathProbe;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;

/**
 * Chooses the frame length of the streams between a client and a worker. On one host, a long
 * datagram costs little more than a short one. Between hosts, frames fill an Ethernet packet if a
 * probe of that length returns. Otherwise the media driver's default applies, which fits any path.
 */
final class FrameLengths implements AutoCloseable {
    /** How long to wait for a probe, which a firewall may drop. */
    static final long PROBE_LIMIT_NS = TimeUnit.MILLISECONDS.toNanos(50);

    /** Aeron allows no frame that is longer than the longest message of its stream. */
    private static final int LONG =
            FrameDescriptor.computeMaxMessageLength(StreamPair.BULK.termLength);

    /** This fits an MTU of 1,500, with space for a tunnel's headers. */
    private static final int ETHERNET = 1_408;

    private static final boolean LOOPBACK_CARRIES_LONG = loopbackMtu() > LONG;

    private final long startNs;
    private PathProbe probe;
    private int length;

    private FrameLengths(final long nowNs) {
        startNs = nowNs;
    }

    /** Starts to choose for a worker's endpoint, which is an IP literal and a port. */
    static FrameLengths towards(final String endpoint, final long nowNs) {
        final int colon = endpoint.lastIndexOf(':');
        final InetSocketAddress worker =
                new InetSocketAddress(
                        endpoint.substring(0, colon),
                        Integer.parseInt(endpoint.substring(colon + 1)));
        if (!LOOPBACK_CARRIES_LONG || worker.isUnresolved() || !isLocal(worker.getAddress())) {
            return probing(worker, nowNs);
        }
        final FrameLengths choice = new FrameLengths(nowNs);
        choice.length = LONG;
        return choice;
    }

    static FrameLengths probing(final InetSocketAddress worker, final long nowNs) {
        final FrameLengths choice = new FrameLengths(nowNs);
        try {
            choice.probe = PathProbe.towards(worker, ETHERNET);
            final InetAddress source = choice.probe.source();
            final NetworkInterface device = NetworkInterface.getByInetAddress(source);
            final int headers = source instanceof Inet6Address ? 48 : 28;
            // A probe might pass a smaller device in fragments, which are slower than short frames.
            if (device != null && device.getMTU() >= ETHERNET + headers) {
                choice.probe.send();
            } else {
                choice.close();
            }
        } catch (final IOException unreachable) {
            choice.close();
        }
        return choice;
    }

    /** Returns the channel parameter, or null while the probe is under way. */
    String poll(final long nowNs) {
        if (probe != null) {
            probe.poll();
            if (probe.hasLarge()) {
                length = ETHERNET;
            } else if (!probe.hasSmall() && nowNs - startNs < PROBE_LIMIT_NS) {
                return null;
            }
            close();
        }
        return inResponseTo(length);
    }

    @Override
    public void close() {
        CloseHelper.quietClose(probe);
        probe = null;
    }

    /** Returns the channel parameter for responses to a client that sends frames of this length. */
    static String inResponseTo(final int frameLength) {
        return frameLength == LONG || frameLength == ETHERNET ? "|mtu=" + frameLength : "";
    }

    static boolean isLocal(final InetAddress address) {
        try {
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
