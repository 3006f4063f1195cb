package io.berth.front.proxy;

import io.netty.channel.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * One event loop's requests at servers, and its pools of connections. A single timer checks them
 * all, which is cheaper than one for each request. Runs on that loop.
 */
final class LoopState {
    static final long TICK_NS = TimeUnit.MILLISECONDS.toNanos(50);

    final EventLoop loop;

    private final List<LoopPool> pools = new ArrayList<>();
    private ProxiedRequest newest;
    private boolean isTicking;
    private boolean isClosed;

    /** The number of requests that hold a slot. Other threads read this. */
    volatile int requests;

    LoopState(final EventLoop loop) {
        this.loop = loop;
    }

    void add(final ProxiedRequest request) {
        request.older = newest;
        if (newest != null) {
            newest.newer = request;
        }
        newest = request;
        requests++;
        startTicking();
    }

    void remove(final ProxiedRequest request) {
        if (request.older != null) {
            request.older.newer = request.newer;
        }
        if (request.newer != null) {
            request.newer.older = request.older;
        } else {
            newest = request.older;
        }
        request.older = null;
        request.newer = null;
        requests--;
    }

    void tend(final LoopPool pool) {
        if (!pool.isListed) {
            pool.isListed = true;
            pools.add(pool);
            startTicking();
        }
    }

    private void startTicking() {
        if (!isTicking) {
            isTicking = true;
            loop.schedule(this::tick, TICK_NS, TimeUnit.NANOSECONDS);
        }
    }

    private void tick() {
        final long nowNs = System.nanoTime();
        // Ending one request may begin or end others, so the list must not be walked meanwhile.
        final List<ProxiedRequest> due = new ArrayList<>(0);
        for (ProxiedRequest request = newest; request != null; request = request.older) {
            if (isClosed || request.isDue(nowNs)) {
                due.add(request);
            }
        }
        due.forEach(request -> request.onDue(nowNs, isClosed));
        pools.removeIf(
                pool -> {
                    pool.isListed = pool.closeUnused(nowNs, isClosed ? 0 : pool.pool.idleNs());
                    return !pool.isListed;
                });
        isTicking = false;
        if (newest != null || !pools.isEmpty()) {
            startTicking();
        }
    }

    /** Closes all connections. The loop itself may outlive the front end. */
    void close() {
        isClosed = true;
        tick();
    }
}
