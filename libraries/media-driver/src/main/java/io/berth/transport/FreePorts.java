package io.berth.transport;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Finds loopback ports that are free for both UDP and TCP. They lie outside the ephemeral range,
 * where any socket could take them between two starts. Each process draws from its own block of
 * ports, which it reserves by binding the block's first port until it exits.
 */
public final class FreePorts {
    private static final int LOWEST = 20_000;
    private static final int HIGHEST = 32_000;
    private static final int FALLBACK_LOWEST = 10_000;
    private static final int FALLBACK_HIGHEST = 19_999;
    private static final int BLOCK = 500;
    private static final Path EPHEMERAL = Path.of("/proc/sys/net/ipv4/ip_local_port_range");

    private static DatagramSocket mark;
    private static int nextOfProcess;

    private final int lowest;
    private final int count;
    private int next;
    private int tried;

    /** Continues from the next port in this process's block. */
    public FreePorts() {
        this(ephemeralLowest());
    }

    private FreePorts(final int ephemeralLowest) {
        final int first = lowest(ephemeralLowest);
        final int blocks = (highest(ephemeralLowest) - first + 1) / BLOCK;
        lowest = block(first, blocks) + 1;
        count = BLOCK - 1;
        next = advance(0);
    }

    FreePorts(final int ephemeralLowest, final int start) {
        lowest = lowest(ephemeralLowest);
        count = highest(ephemeralLowest) - lowest + 1;
        next = start % count;
    }

    private static boolean fits(final int ephemeralLowest) {
        return ephemeralLowest > LOWEST + 1_000;
    }

    private static int lowest(final int ephemeralLowest) {
        return fits(ephemeralLowest) ? LOWEST : FALLBACK_LOWEST;
    }

    private static int highest(final int ephemeralLowest) {
        return fits(ephemeralLowest) ? Math.min(HIGHEST, ephemeralLowest - 1) : FALLBACK_HIGHEST;
    }

    /** Returns the first port of this process's block, or of a random block if all are taken. */
    private static synchronized int block(final int first, final int blocks) {
        final int start = ThreadLocalRandom.current().nextInt(blocks);
        for (int i = 0; mark == null && i < blocks; i++) {
            mark = bound(first + (start + i) % blocks * BLOCK);
        }
        return mark == null ? first + start * BLOCK : mark.getLocalPort();
    }

    private static DatagramSocket bound(final int port) {
        try {
            return new DatagramSocket(port, InetAddress.getLoopbackAddress());
        } catch (final IOException ex) {
            return null;
        }
    }

    /** Advances and returns the process-wide cursor in the block. */
    private static synchronized int advance(final int ports) {
        nextOfProcess = (nextOfProcess + ports) % (BLOCK - 1);
        return nextOfProcess;
    }

    /** Returns a free port that this object has not returned before. */
    public int next() {
        while (tried < count) {
            final int port = lowest + next;
            next = (next + 1) % count;
            tried++;
            advance(1);
            if (isFree(port)) {
                return port;
            }
        }
        throw new IllegalStateException(
                "no free port from " + lowest + " to " + (lowest + count - 1));
    }

    /** Returns the lower of two adjacent free ports, as a worker needs. */
    public int nextPair() {
        return nextRun(2);
    }

    /** Returns the first of this many adjacent free ports. */
    public int nextRun(final int length) {
        int first = next();
        for (int last = first; last < first + length - 1; ) {
            final int port = next();
            first = port == last + 1 ? first : port;
            last = port;
        }
        return first;
    }

    /** Returns whether the loopback port can be bound for both UDP and TCP. */
    public static boolean isFree(final int port) {
        final InetSocketAddress address =
                new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
        try (DatagramSocket udp = new DatagramSocket(null);
                ServerSocket tcp = new ServerSocket()) {
            udp.setReuseAddress(false);
            udp.bind(address);
            tcp.bind(address);
            return true;
        } catch (final IOException ex) {
            return false;
        }
    }

    /** Returns the lowest ephemeral port. The /proc file must be read in a single read call. */
    private static int ephemeralLowest() {
        try (BufferedReader reader = Files.newBufferedReader(EPHEMERAL)) {
            return Integer.parseInt(reader.readLine().strip().split("\\s+")[0]);
        } catch (final IOException | NumberFormatException ex) {
            return HIGHEST + 1;
        }
    }
}
