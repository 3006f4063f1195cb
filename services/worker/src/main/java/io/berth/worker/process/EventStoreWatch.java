package io.berth.worker.process;

import io.berth.config.IngressEndpoints;
import io.berth.config.KnownNodes;
import io.berth.control.EventStoreAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Tells the sandboxes' firewall where the event store is, which may be added or moved at any time.
 * Only starts and calls make it ask the nodes, so an idle worker stays idle. Thread safe.
 */
final class EventStoreWatch {
    static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(10);

    private static final int NODE_PORTS = 5;

    private final Executor threads;
    private final Runnable update;
    private final AtomicBoolean isUpdating = new AtomicBoolean();
    private volatile String store = "";
    private volatile long dueNs = System.nanoTime();

    EventStoreWatch(final Executor threads, final Runnable update) {
        this.threads = threads;
        this.update = update;
    }

    /** Starts an update if one is due. Does not block. */
    void onActivity(final long nowNs) {
        if (nowNs - dueNs >= 0 && isUpdating.compareAndSet(false, true)) {
            dueNs = nowNs + INTERVAL_NS;
            try {
                threads.execute(this::runUpdate);
            } catch (final RejectedExecutionException ignored) {
                // The worker is shutting down.
            }
        }
    }

    /**
     * Returns the endpoints to close: the store's, and those of nodes that the worker's settings do
     * not list.
     */
    String endpoints(final Optional<EventStoreAddress> announced, final KnownNodes nodes) {
        announced.ifPresent(address -> store = address.members());
        final StringBuilder all = new StringBuilder(store);
        final List<String> added = new ArrayList<>(nodes.addresses());
        added.removeAll(IngressEndpoints.addresses(nodes.configured()));
        for (final String node : added) {
            final int port = node.lastIndexOf(':') + 1;
            for (int i = 0; i < NODE_PORTS; i++) {
                all.append(',')
                        .append(node, 0, port)
                        .append(Integer.parseInt(node.substring(port)) + i);
            }
        }
        return all.toString();
    }

    private void runUpdate() {
        try {
            update.run();
        } finally {
            isUpdating.set(false);
        }
    }
}
