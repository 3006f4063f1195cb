package io.berth.concurrent;

import io.berth.errors.Failure;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * A thread pool that serves tenants round-robin. Each tenant gets a {@link TenantShares share} of
 * the threads and of the queue. Idle threads exit. Thread-safe.
 */
public final class TenantPool {
    public static final int MAX_WAITING = 1_024;

    private static final long IDLE_SECONDS = 10;
    private static final ThreadLocal<String> CURRENT =
            ThreadLocal.withInitial(() -> TenantShares.NO_TENANT);

    private final TenantShares running;
    private final TenantShares waiting;
    private final Executor threads;

    /** The waiting tasks by tenant, in round-robin order. */
    private final Map<String, Queue<Runnable>> queues = new LinkedHashMap<>();

    public TenantPool(final String name, final int threadCount) {
        this(name, threadCount, MAX_WAITING);
    }

    public TenantPool(final String name, final int threadCount, final int maxWaiting) {
        running = new TenantShares(threadCount);
        waiting = new TenantShares(maxWaiting);
        // The executor is unbounded because the shares in "running" limit the thread count.
        threads =
                new ThreadPoolExecutor(
                        0,
                        Integer.MAX_VALUE,
                        IDLE_SECONDS,
                        TimeUnit.SECONDS,
                        new SynchronousQueue<>(),
                        BackgroundThread.daemons(name));
    }

    /** Returns the tenant whose task this thread runs, or {@link TenantShares#NO_TENANT}. */
    public static String currentTenant() {
        return CURRENT.get();
    }

    /**
     * Returns a tenant's executor, which throws a {@link Failure} when its share of the queue is
     * full.
     */
    public Executor of(final String tenant) {
        return task -> add(tenant, task);
    }

    private synchronized void add(final String tenant, final Runnable task) {
        if (!waiting.of(tenant).tryTake(1)) {
            throw new Failure(
                    Failure.Kind.BUSY,
                    "too many requests of this tenant are waiting in this front end");
        }
        queues.computeIfAbsent(tenant, first -> new ArrayDeque<>()).add(task);
        startTasks();
    }

    private void startTasks() {
        for (String tenant = takeThread(); tenant != null; tenant = takeThread()) {
            final Queue<Runnable> queue = queues.remove(tenant);
            final Runnable task = queue.remove();
            if (!queue.isEmpty()) {
                queues.put(tenant, queue);
            }
            waiting.of(tenant).release(1);
            final String owner = tenant;
            threads.execute(() -> run(owner, task));
        }
    }

    /** Reserves a thread for the first waiting tenant that may have one; returns it, or null. */
    private String takeThread() {
        for (final String tenant : queues.keySet()) {
            if (running.of(tenant).tryTake(1)) {
                return tenant;
            }
        }
        return null;
    }

    private void run(final String tenant, final Runnable task) {
        CURRENT.set(tenant);
        try {
            task.run();
        } finally {
            onEnd(tenant);
        }
    }

    private synchronized void onEnd(final String tenant) {
        running.of(tenant).release(1);
        startTasks();
    }
}
