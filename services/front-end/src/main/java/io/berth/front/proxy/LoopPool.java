package io.berth.front.proxy;

import io.berth.upstream.ServerConnection;
import io.berth.upstream.ServerDialer;
import io.netty.util.concurrent.Future;
import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;

/** One event loop's connections to one server. Runs on that loop. */
final class LoopPool {
    /** A server that closes a connection sooner has stopped, which says nothing of its settings. */
    private static final long SHORTEST_KEPT_NS = TimeUnit.MILLISECONDS.toNanos(900);

    final ServerPool pool;
    final LoopState state;

    private final ServerDialer dialer;

    /** The most recently used one first. */
    private final Deque<ServerConnection> idle = new ArrayDeque<>();

    /** Whether the loop's timer tends this pool. */
    boolean isListed;

    LoopPool(final ServerPool pool, final LoopState state) {
        this.pool = pool;
        this.state = state;
        dialer =
                new ServerDialer(
                        pool.address,
                        state.loop,
                        ServerDialer.TIMEOUT_NS,
                        ServerDialer.RESOLVED_NS,
                        InetAddress::getAllByName);
    }

    /** Returns a connection that is safe to use, or null. */
    ServerConnection take(final long nowNs) {
        dialer.refresh(nowNs);
        ServerConnection connection = idle.pollFirst();
        while (connection != null
                && !isUsable(connection, nowNs, Math.max(pool.idleNs(), LoopState.TICK_NS))) {
            close(connection, nowNs);
            connection = idle.pollFirst();
        }
        return connection != null ? connection : dialer.takeStream();
    }

    private boolean isUsable(
            final ServerConnection connection, final long nowNs, final long idleNs) {
        return connection.isOpen()
                && nowNs - connection.idleSinceNs < idleNs
                && !dialer.hasMovedFrom(connection);
    }

    Future<ServerConnection> open() {
        state.tend(this);
        if (pool.address.options().usesHttp2()) {
            return dialer.open();
        }
        // The server should never have more connections than slots.
        if (pool.open.incrementAndGet() > pool.server.slots()) {
            pool.byLoop.stream()
                    .filter(other -> other != this)
                    .forEach(other -> other.state.loop.execute(other::closeSurplus));
        }
        final Future<ServerConnection> opened = dialer.open();
        return opened.addListener(
                done -> {
                    if (done.isSuccess()) {
                        opened.getNow().whenClosed(pool.open::decrementAndGet);
                    } else {
                        pool.open.decrementAndGet();
                    }
                });
    }

    private void closeSurplus() {
        if (!idle.isEmpty() && pool.open.get() > pool.server.slots()) {
            idle.removeLast().close();
        }
    }

    /** Keeps a connection whose request has ended, if it can take another. */
    void giveBack(final ServerConnection connection, final long nowNs) {
        if (connection.isOpen()) {
            connection.idleSinceNs = nowNs;
            idle.addFirst(connection);
            state.tend(this);
        }
    }

    /** Closes the connections that have been unused for too long. Returns whether any are left. */
    boolean closeUnused(final long nowNs, final long idleNs) {
        while (!idle.isEmpty() && !isUsable(idle.getLast(), nowNs, idleNs)) {
            close(idle.removeLast(), nowNs);
        }
        return dialer.closeUnused(nowNs, idleNs) || !idle.isEmpty();
    }

    private void close(final ServerConnection connection, final long nowNs) {
        if (connection.isClosedByServer() && nowNs - connection.idleSinceNs >= SHORTEST_KEPT_NS) {
            pool.onKept(nowNs - connection.idleSinceNs, false);
        }
        connection.close();
    }
}
