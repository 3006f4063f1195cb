package io.berth.client.transport;

import io.aeron.Aeron;
import io.aeron.logbuffer.FragmentHandler;
import io.berth.client.protocol.Placement;
import io.berth.client.protocol.TransferOutput;
import org.agrona.DirectBuffer;
import org.agrona.ErrorHandler;
import org.agrona.collections.Object2ObjectHashMap;

/**
 * A bounded pool of a client's connections to workers, one per endpoint (rule 41). When it is full,
 * the least recently used connection is closed if it is idle. Single-threaded.
 */
public final class PayloadConnections implements AutoCloseable {
    private static final long IDLE_BEFORE_EVICTION_NS = 2_000_000_000L;

    private final Aeron aeron;
    private final StreamPair pair;
    private final FragmentHandler handler;
    private final ErrorHandler errorHandler;
    private final long idleCloseNs;
    private final PayloadConnection[] connections;
    private final Object2ObjectHashMap<String, PayloadConnection> byEndpoint =
            new Object2ObjectHashMap<>();
    private int count;
    private long tooLong;

    /**
     * Creates an empty pool.
     *
     * @param handler receives each complete message from a worker.
     * @param errorHandler learns when the media driver refuses a connection's streams.
     * @param most the maximum number of open connections.
     * @param idleCloseNs a connection is closed after this long without a message either way.
     */
    public PayloadConnections(
            final Aeron aeron,
            final StreamPair pair,
            final FragmentHandler handler,
            final ErrorHandler errorHandler,
            final int most,
            final long idleCloseNs) {
        this.aeron = aeron;
        this.pair = pair;
        this.handler = handler;
        this.errorHandler = errorHandler;
        this.idleCloseNs = idleCloseNs;
        connections = new PayloadConnection[most];
    }

    /**
     * Sends a message, connecting first if necessary, and returns whether the transport accepted
     * it. {@code incarnation} selects the worker process; 0 means any.
     */
    public boolean offer(
            final long nowNs,
            final String endpoint,
            final long incarnation,
            final DirectBuffer buffer,
            final int length) {
        final PayloadConnection connection = use(nowNs, endpoint, incarnation);
        return connection != null && connection.offer(nowNs, buffer, length);
    }

    /** Whether the placement's worker would accept an offer now. Connects if necessary. */
    public boolean hasRoom(final long nowNs, final Placement placement) {
        final PayloadConnection connection = use(nowNs, placement.endpoint, placement.incarnation);
        return connection != null && connection.hasRoom(nowNs);
    }

    /** See {@link TransferOutput#versionOf}. Connects if necessary. */
    public int versionOf(final long nowNs, final Placement placement) {
        final PayloadConnection connection = use(nowNs, placement.endpoint, placement.incarnation);
        return connection == null ? TransferOutput.NOT_CONNECTED : connection.version();
    }

    /** Returns why messages cannot be sent to this worker, or "" if its connection is open. */
    public String problemWith(final long nowNs, final String endpoint) {
        final PayloadConnection connection = byEndpoint.get(endpoint);
        return connection == null
                ? "all of the client's connections to workers were in use; raise maxWorkerConnections"
                : connection.problem(nowNs);
    }

    private PayloadConnection use(final long nowNs, final String endpoint, final long incarnation) {
        PayloadConnection connection = byEndpoint.get(endpoint);
        if (connection == null) {
            connection = add(nowNs, endpoint);
        }
        if (connection != null) {
            connection.meet(nowNs, incarnation);
            connection.lastUsedNs = nowNs;
        }
        return connection;
    }

    /** Polls all connections, closes idle ones, and returns the work count. */
    public int poll(final long nowNs) {
        int work = 0;
        for (int i = count - 1; i >= 0; i--) {
            final PayloadConnection connection = connections[i];
            final int done = connection.poll(nowNs);
            if (done > 0) {
                connection.lastUsedNs = nowNs;
                work += done;
            } else if (nowNs - connection.lastUsedNs > idleCloseNs) {
                remove(i);
            }
        }
        return work;
    }

    /** Returns the number of connections that are open or opening. */
    public int count() {
        return count;
    }

    /** Returns the number of messages dropped for exceeding the maximum length. */
    public long tooLong() {
        return tooLong;
    }

    @Override
    public void close() {
        while (count > 0) {
            remove(count - 1);
        }
    }

    private PayloadConnection add(final long nowNs, final String endpoint) {
        if (connections.length == count && !evict(nowNs)) {
            return null;
        }
        final PayloadConnection connection =
                new PayloadConnection(
                        aeron, pair, endpoint, handler, () -> tooLong++, errorHandler, nowNs);
        connections[count++] = connection;
        byEndpoint.put(endpoint, connection);
        return connection;
    }

    private boolean evict(final long nowNs) {
        int oldest = 0;
        for (int i = 1; i < count; i++) {
            if (connections[i].lastUsedNs < connections[oldest].lastUsedNs) {
                oldest = i;
            }
        }
        if (nowNs - connections[oldest].lastUsedNs < IDLE_BEFORE_EVICTION_NS) {
            return false;
        }
        remove(oldest);
        return true;
    }

    private void remove(final int index) {
        final PayloadConnection connection = connections[index];
        byEndpoint.remove(connection.endpoint);
        connections[index] = connections[--count];
        connections[count] = null;
        connection.close();
    }
}
