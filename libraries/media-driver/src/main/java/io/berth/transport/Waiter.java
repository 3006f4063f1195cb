package io.berth.transport;

/** Lets one thread block until another thread wakes it. */
public interface Waiter {
    /** Blocks until {@link #wake} or the timeout. May return early. */
    void await(long longestNs);

    /** Interrupts the current or next wait. Thread-safe, and cheap if no thread is waiting. */
    void wake();

    /** Reports that the waiting thread has found work since its last wait. */
    default void worked() {}
}
