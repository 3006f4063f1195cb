package io.berth.proof.harness;

import io.berth.concurrent.BackgroundThread;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.local.LocalCluster;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/** Runs a blocking task on several threads. */
public final class Concurrently {
    private static final int MAX_SESSIONS = 8;

    /** A session takes about as long to open as this many changes take. */
    private static final int CHANGES_PER_SESSION = 32;

    private Concurrently() {}

    /**
     * Makes a change for each name. Each waits for the nodes' disks, so several sessions share the
     * work.
     */
    public static void change(
            final LocalCluster cluster,
            final List<String> names,
            final BiConsumer<AdminSession, String> change) {
        final Queue<String> left = new ConcurrentLinkedQueue<>(names);
        run(
                Math.min(MAX_SESSIONS, 1 + names.size() / CHANGES_PER_SESSION),
                () -> {
                    try (AdminSession session = AdminSession.connect(cluster.handle())) {
                        for (String name = left.poll(); name != null; name = left.poll()) {
                            change.accept(session, name);
                        }
                    }
                });
    }

    /** Returns when the task has ended on all threads, and rethrows the failure of any. */
    public static void run(final int threads, final Runnable task) {
        final Executor newThread = one -> BackgroundThread.daemon("berth-drill", one).start();
        try {
            CompletableFuture.allOf(
                            Stream.generate(() -> CompletableFuture.runAsync(task, newThread))
                                    .limit(threads)
                                    .toArray(CompletableFuture<?>[]::new))
                    .join();
        } catch (final CompletionException failure) {
            throw failure.getCause() instanceof RuntimeException cause ? cause : failure;
        }
    }
}
