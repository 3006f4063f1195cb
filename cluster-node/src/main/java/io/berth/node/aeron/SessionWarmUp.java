package io.berth.node.aeron;

import io.aeron.Aeron;
import io.berth.node.member.NodeStartException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;

/**
 * Warms up the JIT for a new leader's first task, which is to open a publication per session. With
 * hundreds of sessions, cold code exceeds the heartbeat timeout and causes repeated elections. Warm
 * code takes less than half as long.
 */
public final class SessionWarmUp {
    /** The session limit from which the warm-up is worth a slower start. */
    static final int FROM_SESSIONS = 257;

    /** Enough iterations for the C1 compiler, whose threshold is 200 calls. */
    static final int PUBLICATIONS = 300;

    private static final int FIRST_STREAM_ID = 1_000;

    private SessionWarmUp() {}

    /** Returns whether a node with this session limit needs the warm-up. */
    public static boolean isFor(final int maxSessions) {
        return maxSessions >= FROM_SESSIONS;
    }

    /** Opens and closes publications to a dummy loopback socket. */
    public static void run(final Aeron aeron) {
        try (DatagramSocket nobody =
                new DatagramSocket(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))) {
            final String channel =
                    "aeron:udp?linger=0|term-length=64k|endpoint="
                            + nobody.getLocalAddress().getHostAddress()
                            + ":"
                            + nobody.getLocalPort();
            for (int i = 0; i < PUBLICATIONS; i++) {
                aeron.addPublication(channel, FIRST_STREAM_ID + i).close();
            }
        } catch (final SocketException ex) {
            throw NodeStartException.badEnvironment(
                    "cannot open a loopback socket: " + ex.getMessage());
        }
    }
}
