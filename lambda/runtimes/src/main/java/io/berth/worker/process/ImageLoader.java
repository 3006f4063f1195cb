package io.berth.worker.process;

import io.berth.code.CodeKey;
import io.berth.concurrent.BackgroundThread;
import io.berth.control.ControlJson;
import io.berth.json.Json;
import io.berth.requests.ImageRequest;
import io.berth.requests.ImageRequest.Progress;
import io.berth.worker.control.WorkerRoute;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/**
 * Unpacks images in the background for deployments, because a start has too little time for that.
 */
public final class ImageLoader implements WorkerRoute {
    static final int MAX_LOADS = 8;

    /** A response waits this long for the result, so that a small image needs only one request. */
    private static final long WAIT_MS = 500;

    /** A result that nobody has asked for is forgotten, since the disk's state may change. */
    private static final long KEEP_S = 30;

    private final Preparation preparation;
    private final Executor threads =
            Executors.newCachedThreadPool(BackgroundThread.daemons("berth-image"));
    private final Map<CodeKey, CompletableFuture<Progress>> loads = new ConcurrentHashMap<>();

    /** Blocks until an image is unpacked. */
    public interface Preparation {
        void prepare(CodeKey image) throws IOException;
    }

    public ImageLoader(final Preparation preparation) {
        this.preparation = preparation;
    }

    @Override
    public CompletableFuture<byte[]> answer(final byte[] question) {
        final CodeKey image;
        try {
            final ImageRequest request = ControlJson.read(question, ImageRequest.class);
            image = new CodeKey(request.tenant(), request.archive());
        } catch (final IOException malformed) {
            return CompletableFuture.failedFuture(malformed);
        }
        final CompletableFuture<Progress> load =
                loads.computeIfAbsent(
                        image, absent -> loads.size() < MAX_LOADS ? start(image) : null);
        if (load == null) {
            return CompletableFuture.completedFuture(Json.bytes(Progress.RUNNING));
        }
        return load.copy()
                .completeOnTimeout(Progress.RUNNING, WAIT_MS, TimeUnit.MILLISECONDS)
                .thenApply(
                        progress -> {
                            if (progress.finished()) {
                                loads.remove(image, load);
                            }
                            return Json.bytes(progress);
                        });
    }

    private CompletableFuture<Progress> start(final CodeKey image) {
        final CompletableFuture<Progress> load =
                CompletableFuture.supplyAsync(() -> prepare(image), threads);
        load.whenCompleteAsync(
                (progress, error) -> loads.remove(image, load),
                CompletableFuture.delayedExecutor(KEEP_S, TimeUnit.SECONDS, threads));
        return load;
    }

    private Progress prepare(final CodeKey image) {
        try {
            preparation.prepare(image);
            return new Progress(true, "");
        } catch (final IOException | RuntimeException failure) {
            return new Progress(true, ProcessSandbox.describe(failure));
        }
    }
}
