package io.berth.front.http;

import com.sun.jna.Native;
import com.sun.jna.NativeLong;
import com.sun.jna.Platform;
import io.berth.concurrent.BackgroundThread;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;

/**
 * Asks Linux for the owner of one TCP socket, as sock_diag(7) describes. That takes microseconds,
 * whereas a list in {@code /proc/net} takes milliseconds. Thread-safe.
 */
final class SocketOwners {
    /** The kernel has no such open socket or lacks sock_diag, or the library is still loading. */
    static final long UNKNOWN = -1;

    private static final int AF_INET = 2;
    private static final int AF_INET6 = 10;
    private static final int AF_NETLINK = 16;
    private static final int SOCK_DGRAM_CLOEXEC = 2 | 0x80000;
    private static final int NETLINK_SOCK_DIAG = 4;
    private static final int MSG_DONTWAIT = 0x40;
    private static final int IPPROTO_TCP = 6;
    private static final short SOCK_DIAG_BY_FAMILY = 20;
    private static final short NLM_F_REQUEST = 1;
    private static final int ALL_STATES = -1;
    private static final long NO_COOKIE = -1;

    // Offsets after nlmsghdr, in inet_diag_req_v2 and in inet_diag_msg.
    private static final int REQUEST_PORTS = 24;
    private static final int REQUEST_LENGTH = 72;
    private static final int RESPONSE_PORTS = 20;
    private static final int RESPONSE_USER = 80;
    private static final int RESPONSE_INODE = 84;
    private static final int RESPONSE_LENGTH = 88;

    /** Loading the native library takes a tenth of a second, which must not delay the start. */
    static final CompletableFuture<Integer> NETLINK =
            CompletableFuture.supplyAsync(
                            SocketOwners::open, BackgroundThread.onDemand("berth-socket-owners"))
                    .exceptionally(unavailable -> -1);

    private static int sequence;

    private SocketOwners() {}

    private static native int socket(int domain, int type, int protocol);

    private static native NativeLong send(int socket, byte[] bytes, NativeLong length, int flags);

    private static native NativeLong recv(int socket, byte[] bytes, NativeLong length, int flags);

    private static int open() {
        Native.register(SocketOwners.class, Platform.C_LIBRARY_NAME);
        return socket(AF_NETLINK, SOCK_DGRAM_CLOEXEC, NETLINK_SOCK_DIAG);
    }

    /** Returns the user whose socket is bound and connected to these addresses. Never blocks. */
    static synchronized long find(final InetSocketAddress local, final InetSocketAddress remote) {
        final int netlink = NETLINK.getNow(-1);
        if (netlink < 0) {
            return UNKNOWN;
        }
        final byte[] request = request(local, remote, ++sequence);
        final byte[] bytes = new byte[RESPONSE_LENGTH];
        // The kernel queues its response before the request's system call returns.
        send(netlink, request, new NativeLong(request.length), MSG_DONTWAIT);
        recv(netlink, bytes, new NativeLong(bytes.length), MSG_DONTWAIT);
        final ByteBuffer response = ByteBuffer.wrap(bytes).order(ByteOrder.nativeOrder());
        // Without a connection, the kernel describes a listener on that port. A socket that its
        // process has closed has no inode, and may be reported as root's.
        final boolean isFound =
                response.getShort(4) == SOCK_DIAG_BY_FAMILY
                        && response.getInt(8) == sequence
                        && Arrays.equals(
                                bytes,
                                RESPONSE_PORTS,
                                RESPONSE_PORTS + 4,
                                request,
                                REQUEST_PORTS,
                                REQUEST_PORTS + 4)
                        && response.getInt(RESPONSE_INODE) != 0;
        return isFound ? Integer.toUnsignedLong(response.getInt(RESPONSE_USER)) : UNKNOWN;
    }

    private static byte[] request(
            final InetSocketAddress local, final InetSocketAddress remote, final int number) {
        final byte[] source = local.getAddress().getAddress();
        return ByteBuffer.allocate(REQUEST_LENGTH)
                .order(ByteOrder.nativeOrder())
                .putInt(REQUEST_LENGTH)
                .putShort(SOCK_DIAG_BY_FAMILY)
                .putShort(NLM_F_REQUEST)
                .putInt(number)
                .putInt(0)
                .put((byte) (source.length == Integer.BYTES ? AF_INET : AF_INET6))
                .put((byte) IPPROTO_TCP)
                .putShort((short) 0)
                .putInt(ALL_STATES)
                .order(ByteOrder.BIG_ENDIAN)
                .putShort((short) local.getPort())
                .putShort((short) remote.getPort())
                .put(Arrays.copyOf(source, 16))
                .put(Arrays.copyOf(remote.getAddress().getAddress(), 16))
                .putInt(0)
                .putLong(NO_COOKIE)
                .array();
    }
}
