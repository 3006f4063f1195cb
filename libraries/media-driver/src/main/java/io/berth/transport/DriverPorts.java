package io.berth.transport;

import io.aeron.driver.media.PortManager;
import io.aeron.driver.media.UdpChannel;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.agrona.CloseHelper;

/**
 * Manages the ports on which media drivers receive. It chooses response ports from a range that
 * several processes share.
 *
 * <p>Aeron binds some ports only in certain roles. To let peers test them at any time, a stand-in
 * responds to {@link PathProbe}s there, and gives way as soon as a driver wants the port.
 * Thread-safe.
 */
public final class DriverPorts implements PortManager {
    public static final DriverPorts OF_PROCESS = new DriverPorts();

    private static final long STAND_IN_NS = TimeUnit.SECONDS.toNanos(15);
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long REPORT_NS = TimeUnit.MINUTES.toNanos(1);
    private static final int LONGEST_PROBE = 2_048;

    /** The addresses given to drivers, which may not have bound them yet. */
    private final Set<InetSocketAddress> granted = new HashSet<>();

    private final Map<InetSocketAddress, DatagramChannel> standIns = new HashMap<>();
    private int first;
    private int count;
    private int next;
    private Consumer<String> log;
    private long reportAtNs = System.nanoTime();
    private long standInsEndNs;
    private boolean isResponding;

    DriverPorts() {}

    /** Sets the range of response ports. If it starts at 0, the kernel chooses them. */
    synchronized void useRange(
            final int firstPort, final int lastPort, final Consumer<String> lines) {
        first = firstPort;
        count = lastPort - firstPort + 1;
        // Processes that start together should not try the same ports.
        next = ThreadLocalRandom.current().nextInt(count);
        log = lines;
    }

    /**
     * A channel without an endpoint sends first, so a stateful firewall admits its responses on any
     * port.
     */
    @Override
    public synchronized InetSocketAddress getManagedPort(
            final UdpChannel channel, final InetSocketAddress wanted) throws BindException {
        final InetSocketAddress address =
                wanted.getPort() == 0 && first > 0 && channel.hasExplicitEndpoint()
                        ? responsePort(wanted.getAddress())
                        : wanted;
        CloseHelper.quietClose(standIns.remove(address));
        granted.add(address);
        return address;
    }

    @Override
    public synchronized void freeManagedPort(final InetSocketAddress address) {
        granted.remove(address);
    }

    /** Takes the ports in turn, because peers keep sending to a closed one for some seconds. */
    private InetSocketAddress responsePort(final InetAddress host) throws BindException {
        for (int i = 0; i < count; i++) {
            next = (next + 1) % count;
            final InetSocketAddress address = new InetSocketAddress(host, first + next);
            if (!granted.contains(address) && isFree(address)) {
                return address;
            }
        }
        final InetSocketAddress ephemeral = new InetSocketAddress(host, 0);
        if (!isFree(ephemeral)) {
            throw new BindException(host.getHostAddress() + " is not an address of this host");
        }
        if (System.nanoTime() - reportAtNs >= 0) {
            reportAtNs = System.nanoTime() + REPORT_NS;
            log.accept(
                    ("warning: UDP ports %s-%s are all in use, so responses go to an ephemeral port, which a firewall may block:"
                                    + " set a wider range in berth.response.ports")
                            .formatted(first, first + count - 1));
        }
        return ephemeral;
    }

    private static boolean isFree(final InetSocketAddress address) {
        final DatagramChannel socket = tryBind(address);
        CloseHelper.quietClose(socket);
        return socket != null;
    }

    /** Returns a socket that does not block, or null if the address cannot be bound. */
    public static DatagramChannel tryBind(final InetSocketAddress address) {
        DatagramChannel socket = null;
        try {
            socket = DatagramChannel.open();
            socket.bind(address).configureBlocking(false);
            return socket;
        } catch (final IOException taken) {
            CloseHelper.quietClose(socket);
            return null;
        }
    }

    /**
     * Responds to probes at this address for some seconds, unless a driver does. Returns whether a
     * stand-in has the port.
     */
    public synchronized boolean standIn(final InetSocketAddress address) {
        if (granted.contains(address)
                || standIns.computeIfAbsent(address, DriverPorts::tryBind) == null) {
            return false;
        }
        standInsEndNs = System.nanoTime() + STAND_IN_NS;
        if (!isResponding) {
            isResponding = true;
            final Thread thread = new Thread(this::respond, "berth-stand-ins");
            thread.setDaemon(true);
            thread.start();
        }
        return true;
    }

    /** Frees the ports of all stand-ins. */
    public synchronized void closeStandIns() {
        CloseHelper.quietCloseAll(standIns.values());
        standIns.clear();
    }

    /**
     * Polls, because a socket on which a thread waits keeps its port for a moment after it is
     * closed.
     */
    private void respond() {
        final ByteBuffer datagram = ByteBuffer.allocate(LONGEST_PROBE);
        while (pollStandIns(datagram)) {
            LockSupport.parkNanos(POLL_NS);
        }
    }

    private synchronized boolean pollStandIns(final ByteBuffer datagram) {
        try {
            for (final DatagramChannel socket : standIns.values()) {
                for (int i = 0; i < DriverSetup.MAX_DATAGRAMS; i++) {
                    final SocketAddress source = socket.receive(datagram.clear());
                    if (source == null) {
                        break;
                    }
                    PathProbe.echo(datagram, socket, source);
                }
            }
        } catch (final IOException broken) {
            closeStandIns();
        }
        if (System.nanoTime() - standInsEndNs >= 0) {
            closeStandIns();
        }
        isResponding = !standIns.isEmpty();
        return isResponding;
    }
}
