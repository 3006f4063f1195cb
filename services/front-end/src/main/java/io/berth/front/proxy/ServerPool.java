package io.berth.front.proxy;

import io.berth.client.loans.SharedServer;
import io.berth.schemas.protocol.ServerReport;
import io.berth.upstream.ErrorStreak;
import io.berth.upstream.RequestWriter;
import io.berth.wire.ServerAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** What all event loops know of one server and its connections. Thread-safe. */
final class ServerPool {
    /** A server with no more slots may have a thread for each connection, and none to spare. */
    private static final int FEW_SLOTS = 8;

    private static final long SECOND_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long LONGEST_IDLE_NS = TimeUnit.MINUTES.toNanos(1);

    final SharedServer server;
    final ServerAddress address;
    final RequestWriter requests;
    final boolean isLoopback;

    /** The connections of HTTP/1 that are open, on all loops. */
    final AtomicInteger open = new AtomicInteger();

    final List<LoopPool> byLoop = new CopyOnWriteArrayList<>();

    private final ErrorStreak errors = new ErrorStreak();
    private volatile boolean hasErrors = true;

    /** How long the server keeps an unused connection, as far as it has shown. */
    private volatile long keptNs = Long.MAX_VALUE;

    private volatile boolean isAnnounced;

    private ServerPool(final SharedServer server) {
        this.server = server;
        address = server.address();
        requests = new RequestWriter(address);
        isLoopback = Proxy.isLoopback(address.host());
    }

    static ServerPool of(final SharedServer server) {
        if (server.attachment instanceof final ServerPool pool
                && pool.address == server.address()) {
            return pool;
        }
        synchronized (server) {
            if (!(server.attachment instanceof final ServerPool pool
                    && pool.address == server.address())) {
                server.attachment = new ServerPool(server);
            }
            return (ServerPool) server.attachment;
        }
    }

    LoopPool on(final LoopState state) {
        for (int i = 0; i < byLoop.size(); i++) {
            if (byLoop.get(i).state == state) {
                return byLoop.get(i);
            }
        }
        final LoopPool pool = new LoopPool(this, state);
        byLoop.add(pool);
        return pool;
    }

    /** Counts a response, and returns what to tell the balancer. */
    ServerReport onResponse(final boolean isError, final long nowNs) {
        if (!isError && !hasErrors) {
            return ServerReport.NONE;
        }
        synchronized (errors) {
            hasErrors = isError;
            if (!isError) {
                errors.onSuccess();
            } else if (errors.onError(nowNs)) {
                return errors.hasRespondedWell() ? ServerReport.ERRS : ServerReport.STILL_ERRS;
            }
            return ServerReport.NONE;
        }
    }

    /** Notes how long the server has kept an unused connection, or says that it does. */
    void onKept(final long timeNs, final boolean isSaid) {
        keptNs = isSaid || isAnnounced ? (isSaid ? timeNs : keptNs) : Math.min(keptNs, timeNs);
        isAnnounced |= isSaid;
    }

    boolean isAnnounced() {
        return isAnnounced;
    }

    /**
     * Returns how long an unused connection stays open. That is less than the server keeps it,
     * because a request that meets a closing connection has an unknown outcome.
     */
    long idleNs() {
        final int slots = server.slots();
        if (slots == 0 || server.attachment != this) {
            return 0;
        }
        if (!address.options().keepAlive().isZero()) {
            return address.options().keepAlive().toNanos();
        }
        if (slots <= FEW_SLOTS && !isAnnounced && !address.options().usesHttp2()) {
            // An open connection could keep another front end's request from being read.
            return server.isContended() ? 0 : SECOND_NS;
        }
        return Math.min(LONGEST_IDLE_NS, Math.max(keptNs / 2, keptNs - SECOND_NS));
    }
}
