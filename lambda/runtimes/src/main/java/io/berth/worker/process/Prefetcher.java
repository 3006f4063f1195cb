package io.berth.worker.process;

import io.berth.concurrent.BackgroundThread;
import io.berth.requests.CodeHint;
import io.berth.worker.control.WorkerRoute;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Prepares for the functions that the leader names in {@link CodeHint}s, one at a time and in the
 * background. A failure is not reported, because the function's first start tries again.
 */
public final class Prefetcher implements WorkerRoute {
    static final int MAX_WAITING = 64;

    /** The zips of a hint may have this fraction of the cache, so that they displace little. */
    static final int CACHE_SHARE = 64;

    private final Preparation preparation;
    private final long maxZipBytes;
    private final Executor thread;

    /** The hints that have been accepted but not begun. Guarded by itself. */
    private final Set<CodeHint> waiting = new HashSet<>();

    /** Prepares for a function whose code is {@code TENANT/DIGEST}. It may block. */
    interface Preparation {
        void expect(String code, int memoryMb) throws IOException;
    }

    public Prefetcher(final ProcessSandboxes sandboxes, final ProcessSettings settings) {
        this(
                (code, memoryMb) -> {
                    sandboxes.expect(code, memoryMb);
                    StartClasses.load();
                },
                settings.cacheBytes(),
                BackgroundThread.onDemand("berth-prefetch"));
    }

    Prefetcher(final Preparation preparation, final long cacheBytes, final Executor thread) {
        this.preparation = preparation;
        this.maxZipBytes = cacheBytes / CACHE_SHARE;
        this.thread = thread;
    }

    @Override
    public CompletableFuture<byte[]> answer(final byte[] question) {
        try {
            for (final CodeHint hint : CodeHint.decode(question)) {
                if (hint.zipBytes() <= maxZipBytes && enqueue(hint)) {
                    thread.execute(() -> prepare(hint));
                }
            }
            return CompletableFuture.completedFuture(new byte[0]);
        } catch (final IOException malformed) {
            return CompletableFuture.failedFuture(malformed);
        }
    }

    private boolean enqueue(final CodeHint hint) {
        synchronized (waiting) {
            return waiting.size() < MAX_WAITING && waiting.add(hint);
        }
    }

    private void prepare(final CodeHint hint) {
        synchronized (waiting) {
            waiting.remove(hint);
        }
        try {
            preparation.expect(hint.tenant() + '/' + hint.digest(), hint.memoryMb());
        } catch (final IOException | RuntimeException ignored) {
            // The function's first start meets the same problem, and reports it to its caller.
        }
    }
}
