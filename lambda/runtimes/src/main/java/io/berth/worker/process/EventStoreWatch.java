package io.berth.worker.process;

import io.berth.config.IngressEndpoints;
import io.berth.config.KnownNodes;
import io.berth.control.EventStoreAddress;
import io.berth.tls.LinkSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;

/**
 * Tells the sandboxes' firewall where the event store is, which may be added or moved at any time.
 * Only starts and calls make it ask the nodes, so an idle worker stays idle. Thread safe.
 */
final class EventStoreWatch {
    static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(10);

    /** Finds each member's first endpoint, from which its port for links follows. */
    private static final Pattern INGRESS =
            Pattern.compile("(?:^|\\|)\\d+,([^,|]+:\\d{1,5})(?=[,|]|$)");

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
            for (int i = 0; i <= LinkSettings.PORT_OFFSET; i++) {
                all.append(',').append(shifted(node, i));
            }
        }
        INGRESS.matcher(store)
                .results()
                .forEach(
                        member ->
                                all.append(',')
                                        .append(
                                                shifted(
                                                        member.group(1),
                                                        LinkSettings.PORT_OFFSET)));
        return all.toString();
    }

    private static String shifted(final String endpoint, final int offset) {
        final int port = endpoint.lastIndexOf(':') + 1;
        return endpoint.substring(0, port) + (Integer.parseInt(endpoint.substring(port)) + offset);
    }

    private void runUpdate() {
        try {
            update.run();
        } finally {
            isUpdating.set(false);
        }
    }
}
