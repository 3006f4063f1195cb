package io.berth.transport;

import java.io.FileDescriptor;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.PortUnreachableException;
import java.net.ProtocolFamily;
import java.net.StandardProtocolFamily;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.DatagramChannel;
import org.agrona.BufferUtil;
import org.agrona.LangUtil;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Receives IPv4 datagrams without allocating. The JDK caches only the last sender's address, so
 * alternating senders cost five objects per datagram. This class caches all senders.
 *
 * <p>It calls the JDK's native method without the channel's lock. Only the thread of the channel's
 * selector may therefore read, because the JDK keeps a registered descriptor open. If {@code
 * sun.nio.ch} is inaccessible, the receiver is not {@linkplain #isUsable() usable}.
 */
final class DatagramReceiver {
    /** The capacity of the sender cache, which is cleared when full. */
    private static final int MAX_SENDERS = 4_096;

    /** The size of the sockaddr buffer. The kernel writes at most 28 bytes. */
    private static final int ADDRESS_LENGTH = 128;

    /** The sockaddr_in layout: family (2 bytes), port (2 bytes), address (4 bytes). */
    private static final int PORT_OFFSET = 2;

    private static final int HOST_OFFSET = 4;
    private static final int HOST_LENGTH = 4;

    private static final MethodHandle RECEIVE = receiveOfTheChannel();

    private final DatagramChannel channel;
    private final FileDescriptor descriptor;
    private final Long2ObjectHashMap<InetSocketAddress> senders;
    private final UnsafeBuffer sender;
    private final long senderAddress;
    private final int mostSenders;

    private DatagramReceiver(
            final DatagramChannel channel, final FileDescriptor descriptor, final int mostSenders) {
        this.channel = channel;
        this.descriptor = descriptor;
        this.mostSenders = mostSenders;
        if (descriptor == null) {
            senders = null;
            sender = null;
            senderAddress = 0;
        } else {
            senders = new Long2ObjectHashMap<>();
            sender = new UnsafeBuffer(ByteBuffer.allocateDirect(ADDRESS_LENGTH));
            senderAddress = sender.addressOffset();
        }
    }

    /** Creates a receiver for a non-blocking channel. */
    static DatagramReceiver of(final DatagramChannel channel, final ProtocolFamily family) {
        return of(channel, family, MAX_SENDERS);
    }

    static DatagramReceiver of(
            final DatagramChannel channel, final ProtocolFamily family, final int mostSenders) {
        final boolean isForMany =
                RECEIVE != null && family == StandardProtocolFamily.INET && !channel.isConnected();
        return new DatagramReceiver(channel, isForMany ? descriptorOf(channel) : null, mostSenders);
    }

    /** Returns false for connected channels, IPv6, and JDKs that deny the reflective access. */
    boolean isUsable() {
        return descriptor != null;
    }

    /** Returns the channel's file descriptor, or null if the JDK denies access. */
    static FileDescriptor descriptorOf(final DatagramChannel channel) {
        try {
            final Method method = channel.getClass().getDeclaredMethod("getFD");
            method.setAccessible(true);
            return (FileDescriptor) method.invoke(channel);
        } catch (final ReflectiveOperationException | RuntimeException ex) {
            return null;
        }
    }

    private static MethodHandle receiveOfTheChannel() {
        try {
            final Method method =
                    Class.forName("sun.nio.ch.DatagramChannelImpl")
                            .getDeclaredMethod(
                                    "receive0",
                                    FileDescriptor.class,
                                    long.class,
                                    int.class,
                                    long.class,
                                    boolean.class);
            method.setAccessible(true);
            return MethodHandles.lookup()
                    .unreflect(method)
                    .asType(
                            MethodType.methodType(
                                    int.class,
                                    FileDescriptor.class,
                                    long.class,
                                    int.class,
                                    long.class,
                                    boolean.class));
        } catch (final ReflectiveOperationException | RuntimeException ex) {
            return null;
        }
    }

    /**
     * Reads one datagram into a direct buffer, truncating it to fit, and sets the position to its
     * length. Returns the sender, or null if no datagram is waiting.
     */
    InetSocketAddress receive(final ByteBuffer buffer) {
        buffer.clear();
        if (!channel.isOpen()) {
            return null;
        }
        final int length = receive(BufferUtil.address(buffer), buffer.capacity());
        if (length < 0) {
            return null;
        }
        buffer.position(length);
        return sender();
    }

    int knownSenders() {
        return senders.size();
    }

    private int receive(final long bytes, final int capacity) {
        try {
            return (int) RECEIVE.invokeExact(descriptor, bytes, capacity, senderAddress, false);
        } catch (final PortUnreachableException ex) {
            return -1;
        } catch (final Throwable ex) {
            LangUtil.rethrowUnchecked(ex);
            return -1;
        }
    }

    private InetSocketAddress sender() {
        final long key = sender.getLong(0);
        final InetSocketAddress known = senders.get(key);
        return known == null ? remember(key) : known;
    }

    private InetSocketAddress remember(final long key) {
        if (senders.size() >= mostSenders) {
            senders.clear();
        }
        final byte[] host = new byte[HOST_LENGTH];
        sender.getBytes(HOST_OFFSET, host);
        final int port = sender.getShort(PORT_OFFSET, ByteOrder.BIG_ENDIAN) & 0xFFFF;
        try {
            final InetSocketAddress made =
                    new InetSocketAddress(InetAddress.getByAddress(host), port);
            senders.put(key, made);
            return made;
        } catch (final UnknownHostException ex) {
            throw new IllegalStateException("an address of " + HOST_LENGTH + " bytes", ex);
        }
    }
}
