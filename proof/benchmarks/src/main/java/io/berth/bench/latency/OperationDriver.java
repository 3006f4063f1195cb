package io.berth.bench.latency;

import org.agrona.concurrent.IdleStrategy;

/**
 * What is measured of one subject, as the loader sees it: operations are offered, and are answered
 * and finished later. Used by one thread. Everything that belongs to the transport (conductor,
 * keep-alives) is done in {@link #poll}, which is called all the time.
 */
public interface OperationDriver extends AutoCloseable {
    /** Largest {@link #mostOutstanding}. */
    int MAX_OUTSTANDING = 1 << 16;

    /**
     * Operations that may be open at a time, 1 to {@link #MAX_OUTSTANDING}; at least 256 so that a
     * window can be filled.
     */
    int mostOutstanding();

    /**
     * Offers one operation.
     *
     * @param operation unique in the life of the driver; its {@link #slot} is that of no other open
     *     operation.
     * @return false if it is certain that nothing left; the same operation is offered again.
     */
    boolean offer(long operation);

    /**
     * Does what there is to do and tells what was answered or finished.
     *
     * @return a measure of work done; 0 lets the loader idle.
     */
    int poll(OperationListener listener);

    /**
     * Between two turns. One that can waits for its sockets, as a client of Berth does.
     *
     * @param polling how the others wait.
     * @param work what the turn did; with more than 0 there is no wait.
     * @param longestNs the loader has something to do then.
     */
    default void idle(final IdleStrategy polling, final int work, final long longestNs) {
        polling.idle(work);
    }

    /** 0 to {@link #mostOutstanding} - 1: an index for tables of what is open. */
    static int slot(final long operation) {
        return (int) (operation & MAX_OUTSTANDING - 1);
    }

    @Override
    void close();
}
