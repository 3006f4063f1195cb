package io.berth.events.sources;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Notices that a mapping's reads exceed their memory. One huge allocation fails in the reading
 * thread itself. Many small ones may fail in any thread, so they must be noticed before the heap is
 * full. Thread-safe.
 */
final class ReadMemory {
    static final String PROBLEM =
            "It exceeded its memory, because a response of its broker or an uncompressed record is too large."
                    + " Check the broker's address, or remove or skip the record.";

    /** How long the problem is shown unless a batch runs. A retry comes sooner. */
    static final long SHOWN_MS = 60_000;

    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    /** What each reading thread had allocated before its read, by thread ID. */
    private final Map<Long, Long> allocatedBefore = new ConcurrentHashMap<>();

    private volatile boolean wasExceeded;
    private volatile long shownUntilMs = Poller.nowMs();

    /** Runs one read from the broker. */
    <T> T read(final Supplier<T> read) {
        final Long thread = Thread.currentThread().getId();
        allocatedBefore.put(thread, THREADS.getCurrentThreadAllocatedBytes());
        try {
            return read.get();
        } finally {
            allocatedBefore.remove(thread);
        }
    }

    /** Blames a read that has allocated a third of the heap, unless that was mostly garbage. */
    void check() {
        final Runtime heap = Runtime.getRuntime();
        final long limit = heap.maxMemory() / 3;
        if (heap.totalMemory() - heap.freeMemory() > limit) {
            allocatedBefore.forEach(
                    (thread, before) -> {
                        if (THREADS.getThreadAllocatedBytes(thread) - before > limit) {
                            onExceeded();
                        }
                    });
        }
    }

    void onExceeded() {
        shownUntilMs = Poller.nowMs() + SHOWN_MS;
        wasExceeded = true;
    }

    void onBatch() {
        shownUntilMs = Poller.nowMs();
    }

    boolean wasExceeded() {
        return wasExceeded;
    }

    String problem() {
        return Poller.nowMs() < shownUntilMs ? PROBLEM : "";
    }
}
