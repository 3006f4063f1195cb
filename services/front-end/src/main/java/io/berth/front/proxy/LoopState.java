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
    private Relay newest;
    private boolean isTicking;
    private boolean isClosed;

    /** The number of requests that hold a slot. Other threads read this. */
    volatile int relays;

    LoopState(final EventLoop loop) {
        this.loop = loop;
    }

    void add(final Relay relay) {
        relay.older = newest;
        if (newest != null) {
            newest.newer = relay;
        }
        newest = relay;
        relays++;
        startTicking();
    }

    void remove(final Relay relay) {
        if (relay.older != null) {
            relay.older.newer = relay.newer;
        }
        if (relay.newer != null) {
            relay.newer.older = relay.older;
        } else {
            newest = relay.older;
        }
        relay.older = null;
        relay.newer = null;
        relays--;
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
        final List<Relay> due = new ArrayList<>(0);
        for (Relay relay = newest; relay != null; relay = relay.older) {
            if (isClosed || relay.isDue(nowNs)) {
                due.add(relay);
            }
        }
        due.forEach(relay -> relay.onDue(nowNs, isClosed));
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
