package io.berth.config;

import com.sun.management.ThreadMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Samples this process's allocated bytes and garbage collection count once a second. Each sample
 * allocates a few hundred bytes. Only the polling thread may use it.
 */
public final class HeapUse {
    /** The value of {@link #allocatedBytes()} if the JVM does not report allocation. */
    public static final long NOT_TOLD = -1;

    private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    private final ThreadMXBean threads;
    private final List<GarbageCollectorMXBean> collectors =
            ManagementFactory.getGarbageCollectorMXBeans();
    private long[] lastIds = {};
    private long[] lastBytes = {};
    private long allocatedBytes;
    private long collections;
    private long nextNs = Long.MIN_VALUE;

    public HeapUse() {
        threads =
                ManagementFactory.getThreadMXBean() instanceof ThreadMXBean bean
                                && bean.isThreadAllocatedMemorySupported()
                                && bean.isThreadAllocatedMemoryEnabled()
                        ? bean
                        : null;
        if (threads == null) {
            allocatedBytes = NOT_TOLD;
        }
    }

    /** Takes a sample if one is due on this monotonic clock, and returns whether it did. */
    public boolean poll(final long nowNs) {
        if (nextNs != Long.MIN_VALUE && nowNs - nextNs < 0) {
            return false;
        }
        nextNs = nowNs + INTERVAL_NS;
        if (threads != null) {
            addAllocations();
        }
        long count = 0;
        for (int i = 0; i < collectors.size(); i++) {
            count += Math.max(0, collectors.get(i).getCollectionCount());
        }
        collections = count;
        return true;
    }

    /** Adds each thread's increase, because a sum of live threads would fall when one ends. */
    private void addAllocations() {
        final long[] ids = threads.getAllThreadIds();
        Arrays.sort(ids);
        final long[] bytes = threads.getThreadAllocatedBytes(ids);
        for (int i = 0; i < ids.length; i++) {
            final int last = Arrays.binarySearch(lastIds, ids[i]);
            final long before = last < 0 ? 0 : lastBytes[last];
            // A thread that has just ended reports -1.
            bytes[i] = Math.max(before, bytes[i]);
            allocatedBytes += bytes[i] - before;
        }
        lastIds = ids;
        lastBytes = bytes;
    }

    /**
     * Returns the total bytes that threads have allocated, or {@link #NOT_TOLD}. A thread that has
     * ended counts up to its last sample.
     */
    public long allocatedBytes() {
        return allocatedBytes;
    }

    /** Returns the number of garbage collections since the process started. */
    public long collections() {
        return collections;
    }
}
