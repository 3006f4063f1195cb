package io.berth.bench.latency;

import org.agrona.concurrent.IdleStrategy;

/**
 * The load generator's interface to a system under test. An operation is offered, then gets a
 * response, then finishes. Transport upkeep, such as keep-alives, belongs in {@link #poll}, which
 * is called continuously. Not thread-safe.
 */
public interface OperationDriver extends AutoCloseable {
    /** The upper limit for {@link #mostOutstanding}. */
    int MAX_OUTSTANDING = 1 << 16;

    /** Returns the limit on outstanding operations. Filling the largest window needs 256. */
    int mostOutstanding();

    /**
     * Offers one operation.
     *
     * @param operation a unique ID, whose {@link #slot} no other outstanding operation has.
     * @return false if nothing was sent; the same operation is then offered again.
     */
    boolean offer(long operation);

    /** Does pending work and notifies the listener. Returns a work count, or 0 if idle. */
    int poll(OperationListener listener);

    /**
     * Idles between polls. Drivers that can should block on their sockets, like Berth's client.
     *
     * @param polling the idle strategy for drivers that can't block.
     * @param work the last poll's work count; if it is positive, there is no wait.
     * @param longestNs the maximum time to wait.
     */
    default void idle(final IdleStrategy polling, final int work, final long longestNs) {
        polling.idle(work);
    }

    /** Returns the operation's table index, from 0 to {@link #mostOutstanding} - 1. */
    static int slot(final long operation) {
        return (int) (operation & MAX_OUTSTANDING - 1);
    }

    @Override
    void close();
}
