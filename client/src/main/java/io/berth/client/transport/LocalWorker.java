package io.berth.client.transport;

import java.util.Arrays;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Connects a worker to the clients in its own process. They exchange the usual messages in memory
 * instead of in datagrams. Thread-safe. This class is internal, and may change in any release.
 */
public final class LocalWorker {
    /** The ID that the cluster has given the worker, or 0. Only the worker sets it. */
    public volatile long workerId;

    private final Consumer<Runnable> onLoop;
    private volatile String endpoint;
    private volatile Runnable wakeWorker;
    private volatile Link[] links = {};
    private long lastId;

    /** One client's connection to the worker. */
    public final class Link implements AutoCloseable {
        /** Is negative, unlike the ID of a connection over Aeron. */
        public final long id;

        public final MessagePipe toWorker = new MessagePipe(() -> onLoop.accept(wakeWorker));
        public final MessagePipe toClient;

        private Link(final long id, final Runnable wakeClient) {
            this.id = id;
            toClient = new MessagePipe(() -> onLoop.accept(wakeClient));
        }

        /** Whether the worker at this endpoint is the one in this process. */
        public boolean reaches(final String workerEndpoint) {
            return workerEndpoint.equals(endpoint);
        }

        @Override
        public void close() {
            synchronized (LocalWorker.this) {
                links = Stream.of(links).filter(link -> link != this).toArray(Link[]::new);
            }
        }
    }

    /**
     * @param onLoop runs a task on the event loop that both sides share. A duty cycle stays with
     *     that loop only while no other thread wakes it.
     */
    public LocalWorker(final Consumer<Runnable> onLoop) {
        this.onLoop = onLoop;
    }

    /** Returns a meeting place for two sides that run in one duty cycle. */
    public static LocalWorker inOneCycle() {
        return new LocalWorker(wake -> {});
    }

    /** Announces the worker, with the endpoint that its placements name. */
    public void open(final String workerEndpoint, final Runnable wake) {
        wakeWorker = wake;
        endpoint = workerEndpoint;
    }

    /** Connects a client. It may do so before the worker has opened. */
    public synchronized Link connect(final Runnable wakeClient) {
        final Link[] more = Arrays.copyOf(links, links.length + 1);
        more[links.length] = new Link(--lastId, wakeClient);
        links = more;
        return more[more.length - 1];
    }

    /** Returns the open links. The caller must not change the array. */
    public Link[] links() {
        return links;
    }
}
