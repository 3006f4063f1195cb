package io.berth.transport;

import java.io.FileDescriptor;
import java.io.IOException;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.Objects;

/**
 * Passes consecutive datagrams of equal length to Linux in one system call (UDP segmentation
 * offload). The wire and the receiver see the same datagrams as without it. If the route refuses a
 * batch, its datagrams are sent one by one. Runs on the driver's thread.
 */
final class DatagramBatch {

    private static final int SOL_UDP = 17;
    private static final int UDP_SEGMENT = 103;

    /** The kernel's limits for one call. */
    private static final int MAX_LENGTH = 65_504;

    private static final int MAX_DATAGRAMS = 64;

    /** Longer datagrams gain too little to pay for the copy. */
    private static final int MAX_DATAGRAM_LENGTH = 9_000;

    private static final MethodHandle SET_OPTION = findSetOption();

    private final ByteBuffer bytes = ByteBuffer.allocateDirect(MAX_LENGTH);
    private Socket socket;
    private InetSocketAddress address;
    private int datagramLength;
    private boolean isBlocked;

    /** Sends like {@link DatagramChannel#send}. */
    interface Sender {
        int send(ByteBuffer datagram, InetSocketAddress to) throws IOException;
    }

    /** A channel that can send batches. */
    record Socket(
            DatagramChannel channel, Sender sender, FileDescriptor descriptor, Backoff backoff) {
        /** Returns null if the JDK or the operating system does not allow batches. */
        static Socket of(final DatagramChannel channel) {
            return SET_OPTION == null
                    ? null
                    : new Socket(
                            channel,
                            channel::send,
                            DatagramReceiver.descriptorOf(channel),
                            new Backoff());
        }
    }

    /** Some sandboxed kernels accept and ignore unknown options, so this reads the option back. */
    private static MethodHandle findSetOption() {
        if (!"Linux".equals(System.getProperty("os.name"))) {
            return null;
        }
        try (DatagramChannel probe = DatagramChannel.open()) {
            final Class<?> net = Class.forName("sun.nio.ch.Net");
            final MethodHandles.Lookup lookup =
                    MethodHandles.privateLookupIn(net, MethodHandles.lookup());
            final MethodType getter =
                    MethodType.methodType(
                            int.class, FileDescriptor.class, boolean.class, int.class, int.class);
            final MethodHandle set =
                    lookup.findStatic(
                            net,
                            "setIntOption0",
                            getter.changeReturnType(void.class)
                                    .appendParameterTypes(int.class, boolean.class));
            final FileDescriptor descriptor =
                    Objects.requireNonNull(DatagramReceiver.descriptorOf(probe));
            set.invokeExact(descriptor, false, SOL_UDP, UDP_SEGMENT, MAX_DATAGRAM_LENGTH, false);
            return (int)
                                    lookup.findStatic(net, "getIntOption0", getter)
                                            .invokeExact(descriptor, false, SOL_UDP, UDP_SEGMENT)
                            == MAX_DATAGRAM_LENGTH
                    ? set
                    : null;
        } catch (final Throwable unsupported) {
            return null;
        }
    }

    /**
     * Takes a datagram, or returns false if the caller must send it. All datagrams until {@link
     * #flush} have the same socket and address.
     */
    boolean add(final Socket from, final ByteBuffer datagram, final InetSocketAddress to) {
        final int length = datagram.remaining();
        if (length > datagramLength
                || length > bytes.remaining()
                || bytes.position() == MAX_DATAGRAMS * datagramLength) {
            flush();
        }
        if (isBlocked || length > MAX_DATAGRAM_LENGTH) {
            return false;
        }
        if (bytes.position() == 0) {
            socket = from;
            address = to;
            datagramLength = length;
        }
        bytes.put(datagram);
        if (length < datagramLength) {
            flush(); // Only the last datagram of a batch may be shorter.
        }
        return true;
    }

    /** Sends what a full socket has left over, and returns whether anything is still left. */
    boolean retry() {
        if (isBlocked) {
            flush();
        }
        return isBlocked;
    }

    /** Keeps what a full socket does not take, because Aeron counts it as sent. */
    void flush() {
        final int length = bytes.flip().limit();
        try {
            if (length <= datagramLength || !offerTogether()) {
                int sent = 1;
                while (sent > 0 && bytes.position() < length) {
                    sent =
                            socket.sender.send(
                                    bytes.limit(
                                            Math.min(length, bytes.position() + datagramLength)),
                                    address);
                }
            }
            bytes.limit(length).compact();
        } catch (final IOException failure) {
            // Aeron retransmits the datagrams by itself, and reports the error if it persists.
            bytes.clear();
        }
        isBlocked = bytes.position() > 0;
    }

    /** Returns false if the datagrams must be sent one by one. */
    private boolean offerTogether() {
        if (!socket.channel.isOpen() || !socket.backoff.tries()) {
            return false;
        }
        try {
            SET_OPTION.invokeExact(
                    socket.descriptor, false, SOL_UDP, UDP_SEGMENT, datagramLength, false);
            try {
                socket.sender.send(bytes, address);
            } finally {
                SET_OPTION.invokeExact(socket.descriptor, false, SOL_UDP, UDP_SEGMENT, 0, false);
            }
            socket.backoff.paid();
            return true;
        } catch (final Throwable refused) {
            // The route has a smaller MTU, or its device cannot compute checksums.
            socket.backoff.inVain();
            return false;
        }
    }
}
