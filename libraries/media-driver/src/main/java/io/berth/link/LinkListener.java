package io.berth.link;

import io.berth.config.LocalUsers;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.SelectionKey;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.agrona.CloseHelper;

/** Accepts links on a TCP port, and hands each one to a {@link LinkLoop} after its handshake. */
public final class LinkListener implements AutoCloseable {
    /** The most handshakes at a time. Beyond that, the address with the most gives one up. */
    static final int MAX_PENDING = 512;

    private static final int BACKLOG = 2_048;

    private static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(2);
    private static final long SHORTAGE_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(10);

    private final ServerSocketChannel socket;
    private final LinkLoop loop;
    private final LinkTls tls;
    private final int longestBody;
    private final Consumer<Link> onAccepted;

    // Owned by the thread of the handshakes.
    private final Map<InetAddress, ArrayDeque<Handshake>> pending = new HashMap<>();
    private int pendingCount;
    private int undecided;

    /** Binds the port. {@code onAccepted} runs on the loop, and must give the link a handler. */
    public LinkListener(
            final InetSocketAddress address,
            final LinkLoop loop,
            final LinkTls tls,
            final int longestBody,
            final Consumer<Link> onAccepted)
            throws IOException {
        this.loop = loop;
        this.tls = tls;
        this.longestBody = longestBody;
        this.onAccepted = onAccepted;
        socket = ServerSocketChannel.open();
        try {
            socket.bind(address, BACKLOG).configureBlocking(false);
        } catch (final IOException failure) {
            socket.close();
            throw failure;
        }
        Handshakes.execute(this::listen);
    }

    public int port() {
        return socket.socket().getLocalPort();
    }

    private void listen(final Handshakes thread) {
        try {
            socket.register(
                    thread.selector, SelectionKey.OP_ACCEPT, (Runnable) () -> accept(thread));
        } catch (final IOException closed) {
            // The listener was closed before it began.
        }
    }

    /**
     * Takes one connection per turn, so that handshakes finish before new ones begin. A whole fleet
     * dials a restarted node within a second, and would otherwise delay that node's own links.
     */
    private void accept(final Handshakes thread) {
        try {
            final SocketChannel accepted = socket.accept();
            if (accepted == null) {
                return;
            }
            final CompletableFuture<Boolean> isAdmitted =
                    LocalUsers.OF_PROCESS.admits(
                            accepted.socket().getLocalSocketAddress(),
                            accepted.socket().getRemoteSocketAddress());
            if (isAdmitted.isDone() || undecided >= MAX_PENDING) {
                begin(accepted, isAdmitted.getNow(false), thread);
                return;
            }
            // This thread does not wait, so connections that arrive meanwhile share one look-up.
            undecided++;
            isAdmitted.thenAccept(
                    admits ->
                            Handshakes.execute(
                                    later -> {
                                        undecided--;
                                        begin(accepted, admits, later);
                                    }));
        } catch (final IOException noDescriptor) {
            LockSupport.parkNanos(SHORTAGE_PAUSE_NS);
        }
    }

    private void begin(
            final SocketChannel accepted, final boolean isAdmitted, final Handshakes thread) {
        final InetSocketAddress remote =
                (InetSocketAddress) accepted.socket().getRemoteSocketAddress();
        if (!isAdmitted || pendingCount >= MAX_PENDING && !makeRoomFor(remote.getAddress())) {
            CloseHelper.quietClose(accepted);
            return;
        }
        final Handshake attempt = new Handshake(tls, remote, 0, this::onOver);
        pending.computeIfAbsent(remote.getAddress(), any -> new ArrayDeque<>()).add(attempt);
        pendingCount++;
        thread.add(attempt);
        attempt.accept(accepted, thread.selector);
    }

    /**
     * Spares recent handshakes of the same address, because a crowd behind it would never finish
     * one.
     */
    private boolean makeRoomFor(final InetAddress newcomer) {
        final ArrayDeque<Handshake> busiest =
                Collections.max(pending.values(), Comparator.comparingInt(ArrayDeque::size));
        if (busiest == pending.get(newcomer) && busiest.element().ageNs() < PATIENCE_NS) {
            return false;
        }
        busiest.element().fail(new IOException("too many handshakes are pending"));
        return true;
    }

    private void onOver(final Handshake attempt) {
        pendingCount--;
        pending.compute(
                attempt.remote().getAddress(),
                (address, others) -> others.remove(attempt) && others.isEmpty() ? null : others);
        if (attempt.failure() == null) {
            loop.execute(() -> open(attempt));
        }
    }

    private void open(final Handshake done) {
        try {
            if (socket.isOpen() && !loop.isClosed()) {
                onAccepted.accept(new Link(loop, done, longestBody, null));
                return;
            }
        } catch (final IOException closed) {
            // The peer connects again.
        }
        done.discard();
    }

    /** Returns when the port is free. */
    @Override
    public void close() {
        CloseHelper.quietClose(socket);
        final CompletableFuture<Void> released = new CompletableFuture<>();
        Handshakes.execute(
                thread -> {
                    pending.values().forEach(attempts -> attempts.forEach(Handshake::abandon));
                    // A registered socket keeps its port until the next select.
                    CloseHelper.quietClose(() -> thread.selector.selectNow(key -> {}));
                    released.complete(null);
                });
        released.completeOnTimeout(null, 5, TimeUnit.SECONDS).join();
    }
}
