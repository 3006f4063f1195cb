package io.berth.client.transport;

import io.aeron.Aeron;
import io.aeron.exceptions.AeronEvent;
import io.berth.client.protocol.Placement;
import io.berth.client.protocol.TransferOutput;
import io.berth.client.protocol.WorkerOrigin;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.ErrorHandler;
import org.agrona.collections.Object2ObjectHashMap;

/**
 * A bounded pool of a client's connections to workers (rule 41). A connection is a link, or a pair
 * of Aeron streams where UDP is allowed and the worker has no link. Only streams must be polled.
 * When the pool is full, the least recently used connection is closed if it is idle.
 * Single-threaded.
 */
public final class PayloadConnections implements AutoCloseable {
    /** Links take little memory, so the limit on streams does not apply to them. */
    private static final int MOST_LINKS = 8_192;

    private static final long IDLE_BEFORE_EVICTION_NS = 2_000_000_000L;

    private final Aeron aeron;
    private final PeerLinks links;
    private final StreamPair pair;
    private final Handler handler;
    private final ErrorHandler errorHandler;
    private final int mostStreams;
    private final long idleCloseNs;
    private final Object2ObjectHashMap<String, Worker> byEndpoint = new Object2ObjectHashMap<>();
    private final List<Worker> withStreams = new ArrayList<>();
    private final List<Worker> withLinks = new ArrayList<>();
    private long polledNs;
    private long tooLong;

    /** Receives each complete message from a worker, which is valid only during the call. */
    public interface Handler {
        void onMessage(WorkerOrigin origin, DirectBuffer buffer, int offset, int length);
    }

    /**
     * The connection to one worker. It has either a link or streams, or neither if the pool is
     * full.
     */
    private final class Worker implements WorkerOrigin {
        private String endpoint;
        private String name;

        /** Another worker that claims the same endpoint, which must not get this one's link. */
        private Worker next;

        private PayloadLink link;
        private PayloadConnection streams;

        private long incarnation;
        private long formerIncarnation;
        private long lastUsedNs;

        @Override
        public boolean leadsTo(final String placedEndpoint, final String workerName) {
            return endpoint.equals(placedEndpoint) && (links == null || name.equals(workerName));
        }
    }

    /**
     * Creates an empty pool.
     *
     * @param links null if the client has none. Its owner polls and flushes their loop.
     * @param errorHandler learns when the media driver refuses a connection's streams, or a worker
     *     accepts no link.
     * @param most the maximum number of connections over Aeron.
     * @param idleCloseNs a connection is closed after this long without a message either way.
     */
    public PayloadConnections(
            final Aeron aeron,
            final PeerLinks links,
            final StreamPair pair,
            final Handler handler,
            final ErrorHandler errorHandler,
            final int most,
            final long idleCloseNs) {
        this.aeron = aeron;
        this.links = links;
        this.pair = pair;
        this.handler = handler;
        this.errorHandler = errorHandler;
        this.idleCloseNs = idleCloseNs;
        mostStreams = most;
        if (links != null) {
            links.payloads().onTick(this::tick);
        }
    }

    /**
     * Sends a message, connecting first if necessary, and returns whether the transport accepted
     * it. {@code incarnation} selects the worker process; 0 means any.
     */
    public boolean offer(
            final long nowNs,
            final Placement to,
            final long incarnation,
            final DirectBuffer buffer,
            final int length) {
        final Worker worker = use(nowNs, to, incarnation);
        return worker.link != null
                ? worker.link.offer(buffer, length)
                : worker.streams != null && worker.streams.offer(nowNs, buffer, length);
    }

    /** Whether the placement's worker would accept an offer now. Connects if necessary. */
    public boolean hasRoom(final long nowNs, final Placement placement) {
        final Worker worker = use(nowNs, placement, placement.incarnation);
        return worker.link != null
                ? worker.link.hasRoom()
                : worker.streams != null && worker.streams.hasRoom(nowNs);
    }

    /** See {@link TransferOutput#versionOf}. Connects if necessary. */
    public int versionOf(final long nowNs, final Placement placement) {
        final Worker worker = use(nowNs, placement, placement.incarnation);
        if (worker.link != null) {
            return worker.link.version();
        }
        return worker.streams == null ? TransferOutput.NOT_CONNECTED : worker.streams.version();
    }

    /** Returns why messages cannot be sent to this worker, or "" if its connection is open. */
    public String problemWith(final long nowNs, final Placement placement) {
        final Worker worker = find(placement);
        if (worker == null) {
            return "all of the client's connections to workers were in use; raise maxWorkerConnections";
        }
        return worker.link != null ? worker.link.problem() : worker.streams.problem(nowNs);
    }

    private Worker find(final Placement placement) {
        Worker worker = byEndpoint.get(placement.endpoint);
        while (worker != null && !worker.leadsTo(placement.endpoint, placement.workerName)) {
            worker = worker.next;
        }
        return worker;
    }

    private Worker use(final long nowNs, final Placement placement, final long incarnation) {
        Worker worker = find(placement);
        if (worker == null) {
            worker = new Worker();
            worker.endpoint = placement.endpoint;
            worker.name = placement.workerName;
            worker.next = byEndpoint.put(worker.endpoint, worker);
            connect(nowNs, worker, false);
        }
        worker.lastUsedNs = nowNs;
        if (incarnation != 0
                && incarnation != worker.incarnation
                && incarnation != worker.formerIncarnation) {
            // The media driver ties a response channel to the first process that it reached, and a
            // link may not know yet that its process is gone.
            if (worker.incarnation != 0) {
                connect(nowNs, worker, false);
            }
            worker.formerIncarnation = worker.incarnation;
            worker.incarnation = incarnation;
        } else if (worker.link != null
                ? worker.link.isAbsent() && allowsUdp(worker)
                : worker.streams != null && worker.streams.hasFailed() && mayLink(worker)) {
            connect(nowNs, worker, worker.link != null);
        }
        return worker;
    }

    private boolean mayLink(final Worker worker) {
        return links != null && !worker.name.isEmpty() && links.udp().expectsLinks();
    }

    private boolean allowsUdp(final Worker worker) {
        final InetSocketAddress address = linkAddress(worker);
        return address == null || links.udp().allows(address.getAddress());
    }

    private static InetSocketAddress linkAddress(final Worker worker) {
        try {
            return PayloadChannels.linkAddress(worker.endpoint);
        } catch (final IOException impossible) {
            return null;
        }
    }

    /** Replaces the worker's connection, or forgets the worker if the pool is full. */
    private void connect(final long nowNs, final Worker worker, final boolean isLinkAbsent) {
        disconnect(worker);
        final InetSocketAddress address =
                mayLink(worker) && !isLinkAbsent ? linkAddress(worker) : null;
        if (address != null && makeRoom(nowNs, withLinks, MOST_LINKS)) {
            worker.link =
                    new PayloadLink(
                            links,
                            pair,
                            address,
                            worker.name,
                            worker,
                            (origin, buffer, offset, length) -> {
                                worker.lastUsedNs = polledNs;
                                handler.onMessage(worker, buffer, offset, length);
                            });
            withLinks.add(worker);
        } else if (address == null && makeRoom(nowNs, withStreams, mostStreams)) {
            worker.streams =
                    new PayloadConnection(
                            aeron,
                            pair,
                            worker.endpoint,
                            (buffer, offset, length, header) ->
                                    handler.onMessage(worker, buffer, offset, length),
                            () -> tooLong++,
                            errorHandler,
                            nowNs);
            withStreams.add(worker);
        } else {
            remove(worker);
        }
    }

    /** Polls the streams, closes idle ones, and returns the work count. */
    public int poll(final long nowNs) {
        polledNs = nowNs;
        int work = 0;
        for (int i = withStreams.size() - 1; i >= 0; i = Math.min(i, withStreams.size()) - 1) {
            final Worker worker = withStreams.get(i);
            final int done = worker.streams.poll(nowNs);
            if (done > 0) {
                worker.lastUsedNs = nowNs;
                work += done;
            } else if (nowNs - worker.lastUsedNs > idleCloseNs) {
                remove(worker);
            }
        }
        return work;
    }

    private void tick() {
        for (int i = withLinks.size() - 1; i >= 0; i--) {
            final Worker worker = withLinks.get(i);
            if (polledNs - worker.lastUsedNs > idleCloseNs) {
                remove(worker);
            } else if (worker.link.tick()) {
                errorHandler.onError(
                        new AeronEvent(
                                worker.link.problem()
                                        + "; 'berth cluster check-network' tests the paths"));
            }
        }
    }

    /** Returns whether any connection uses the media driver. */
    public boolean hasStreams() {
        return !withStreams.isEmpty();
    }

    /** Returns the number of connections that are open or opening. */
    public int count() {
        return withStreams.size() + withLinks.size();
    }

    /** Returns the number of messages dropped for exceeding the maximum length. */
    public long tooLong() {
        return tooLong;
    }

    @Override
    public void close() {
        List.copyOf(withStreams).forEach(this::remove);
        List.copyOf(withLinks).forEach(this::remove);
    }

    private boolean makeRoom(final long nowNs, final List<Worker> pool, final int most) {
        if (pool.size() < most) {
            return true;
        }
        Worker oldest = pool.get(0);
        for (final Worker worker : pool) {
            oldest = worker.lastUsedNs < oldest.lastUsedNs ? worker : oldest;
        }
        final boolean isIdle = nowNs - oldest.lastUsedNs >= IDLE_BEFORE_EVICTION_NS;
        if (isIdle) {
            remove(oldest);
        }
        return isIdle;
    }

    private void disconnect(final Worker worker) {
        if (worker.link != null) {
            withLinks.remove(worker);
            worker.link.close();
        } else if (worker.streams != null) {
            withStreams.remove(worker);
            worker.streams.close();
        }
        worker.link = null;
        worker.streams = null;
    }

    private void remove(final Worker worker) {
        disconnect(worker);
        Worker before = byEndpoint.get(worker.endpoint);
        if (before == worker && worker.next == null) {
            byEndpoint.remove(worker.endpoint);
        } else if (before == worker) {
            byEndpoint.put(worker.endpoint, worker.next);
        } else {
            while (before.next != worker) {
                before = before.next;
            }
            before.next = worker.next;
        }
    }
}
