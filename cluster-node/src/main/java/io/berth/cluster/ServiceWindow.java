package io.berth.cluster;

import io.berth.placement.CallJournal;
import io.berth.placement.CellOverview;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * What other threads see of the service. They wait for it; it never waits for them, and copies
 * nothing unasked.
 */
public final class ServiceWindow {
    /** However many ask, the service makes no more copies than one in this time. */
    private static final long FRESH_NS = TimeUnit.MILLISECONDS.toNanos(200);

    private static final long WAIT_MS = 1_000;

    private volatile CompletableFuture<CellOverview> wanted;
    private volatile long position = -1;
    private volatile long workedNs;
    private CellOverview last;
    private long lastNs = System.nanoTime() - FRESH_NS;

    /** On the service's thread, between entries. */
    void poll(final long logPosition, final CallJournal journal) {
        workedNs = System.nanoTime();
        position = logPosition;
        final CompletableFuture<CellOverview> asked = wanted;
        if (asked != null && !asked.isDone()) {
            asked.complete(journal.overview());
        }
    }

    /** Up to where the log is applied; -1: the service has not begun. */
    public long position() {
        return position;
    }

    /** For how long the service has stood still; 0 before it has begun. */
    public long stillNs() {
        return position < 0 ? 0 : System.nanoTime() - workedNs;
    }

    /**
     * @return null: the service has not begun, or had no time within a second.
     */
    public synchronized CellOverview overview() {
        if (position >= 0 && System.nanoTime() - lastNs >= FRESH_NS) {
            wanted = new CompletableFuture<>();
            last = wanted.completeOnTimeout(null, WAIT_MS, TimeUnit.MILLISECONDS).join();
            lastNs = System.nanoTime();
        }
        return last;
    }
}
