package io.berth.proof.load;

import io.berth.client.protocol.ClientCounters;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/** A client through which a load's single thread sends calls. Only {@link #idle} may block. */
public interface LoadTarget extends AutoCloseable {
    /** Sends an invocation. {@link #poll()} passes its outcome to the listener exactly once. */
    void invoke(int index, int functionIndex, long runNs, long intendedStartNs);

    /** Does pending work and returns the amount done, or 0 if there was none. */
    int poll();

    /** Waits up to {@code longestNs} if {@code work} is 0. By default, parks for at most 50 µs. */
    default void idle(final int work, final long longestNs) {
        if (work == 0) {
            LockSupport.parkNanos(Math.min(longestNs, TimeUnit.MICROSECONDS.toNanos(50)));
        }
    }

    /** Sets the listener that receives finished calls. */
    void listener(Consumer<LoadCall> listener);

    /** Returns the number of completed calls whose result differed from the expected echo. */
    default int damagedResults() {
        return 0;
    }

    /** Returns the ID that the balancer gave the client, or 0 if it has none. */
    default long clientId() {
        return 0;
    }

    /** Returns the counters of the cluster client. They are all 0 if the target has none. */
    default ClientCounters counters() {
        return new ClientCounters();
    }

    @Override
    void close();
}
