package io.berth.ops.cluster;

import io.berth.client.ClusterHandle;
import io.berth.concurrent.Await;
import io.berth.concurrent.BackgroundThread;
import io.berth.errors.Failure;
import io.berth.ops.admin.AdminSession;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Sends one request after another through the Raft log, to measure the longest wait for a decision.
 */
final class DecisionProbe implements AutoCloseable {
    private static final long PAUSE_MS = 2;
    private static final long STOP_MS = 1_000;

    /** The first requests open the session and load classes, which is no gap of the cluster. */
    private static final int FIRST_REQUESTS = 20;

    private final Duration limit;
    private final AdminSession session;
    private final BackgroundThread thread = new BackgroundThread("berth-probe", STOP_MS, this::run);
    private volatile long responses;
    private volatile long longestNs;
    private volatile RuntimeException failure;

    /** Returns once responses arrive. */
    DecisionProbe(final ClusterHandle cluster, final Duration limit) {
        this.limit = limit;
        session = AdminSession.connect(cluster, limit);
        thread.start();
        awaitResponses(FIRST_REQUESTS + 1);
    }

    /**
     * Waits for the response to a request that is sent from now on, and returns the longest wait.
     */
    long longestMs() {
        awaitResponses(responses + 2);
        return TimeUnit.NANOSECONDS.toMillis(longestNs + TimeUnit.MILLISECONDS.toNanos(1) - 1);
    }

    private void awaitResponses(final long count) {
        if (!Await.until(limit, () -> responses >= count || failure != null) || failure != null) {
            close();
            throw failure == null
                    ? new Failure("the cluster makes no decisions; see 'berth cluster status'")
                    : failure;
        }
    }

    private void run() {
        try (session) {
            do {
                final long askedNs = System.nanoTime();
                session.status();
                if (responses >= FIRST_REQUESTS) {
                    longestNs = Math.max(longestNs, System.nanoTime() - askedNs);
                }
                responses++;
            } while (!thread.pause(PAUSE_MS));
        } catch (final RuntimeException ex) {
            failure = ex;
        }
    }

    @Override
    public void close() {
        thread.close();
    }
}
