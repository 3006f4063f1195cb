package io.berth.testing;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

/** Relays TCP connections on loopback, and cuts or silences them. Thread-safe. */
public final class TcpRelay implements AutoCloseable {
    private final ServerSocket listener = new ServerSocket();
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private final Set<Socket> silenced = ConcurrentHashMap.newKeySet();
    private final AtomicInteger cuts = new AtomicInteger();
    private final InetSocketAddress target;
    private final LongSupplier budgets;

    /** Listens on a free port, and cuts nothing. */
    public TcpRelay(final int targetPort) throws IOException {
        this(loopback(0), loopback(targetPort), () -> Long.MAX_VALUE);
    }

    /**
     * {@code budgets} supplies, for each direction of each connection, the bytes after which it is
     * cut.
     */
    public TcpRelay(
            final InetSocketAddress address,
            final InetSocketAddress target,
            final LongSupplier budgets)
            throws IOException {
        this.target = target;
        this.budgets = budgets;
        listener.bind(address);
        start(this::accept);
    }

    private static InetSocketAddress loopback(final int port) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    public int port() {
        return listener.getLocalPort();
    }

    public int cuts() {
        return cuts.get();
    }

    /** Makes the current connections swallow their bytes. Later ones work. */
    public void silence() {
        silenced.addAll(sockets);
    }

    private void accept() {
        while (!listener.isClosed()) {
            try {
                connect(listener.accept());
            } catch (final IOException ignored) {
                // The relay or its target has closed.
            }
        }
    }

    private void connect(final Socket near) throws IOException {
        final Socket far = new Socket();
        try {
            far.connect(target);
        } catch (final IOException absent) {
            near.close();
            throw absent;
        }
        sockets.addAll(Set.of(near, far));
        start(() -> copy(near, far));
        start(() -> copy(far, near));
    }

    private void copy(final Socket from, final Socket to) {
        final byte[] bytes = new byte[16_384];
        long left = budgets.getAsLong();
        try (from;
                to) {
            to.setTcpNoDelay(true);
            for (int length;
                    left > 0 && (length = from.getInputStream().read(bytes)) > 0;
                    left -= length) {
                if (!silenced.contains(from)) {
                    to.getOutputStream().write(bytes, 0, (int) Math.min(left, length));
                }
            }
            cuts.addAndGet(left <= 0 ? 1 : 0);
        } catch (final IOException ignored) {
            // The other direction has ended the connection.
        } finally {
            sockets.remove(from);
        }
    }

    private static void start(final Runnable work) {
        final Thread thread = new Thread(work, "tcp-relay");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void close() throws IOException {
        listener.close();
        for (final Socket socket : sockets) {
            socket.close();
        }
    }
}
