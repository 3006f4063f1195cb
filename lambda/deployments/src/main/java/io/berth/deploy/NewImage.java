package io.berth.deploy;

import io.berth.client.FunctionSettings;
import io.berth.concurrent.BackgroundThread;
import io.berth.errors.Errors;
import io.berth.errors.Failure;
import io.berth.functions.ImagePreparation;
import io.berth.packaging.StoredImage;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** An image that a plan gives to a function. {@code settings} stores the function's manifest. */
record NewImage(StoredImage image, Supplier<FunctionSettings> settings) {
    private static final Duration INTERVAL = Duration.ofMillis(50);

    /**
     * Waits until the workers have unpacked the image, which can outlast the deployment's lease.
     *
     * @param heartbeat runs often, and throws to end the wait.
     */
    void prepare(final AppCluster cluster, final Step heartbeat) throws IOException {
        final FunctionSettings function = settings.get();
        cluster.notices.accept("unpacking the image of " + function.name() + " on the workers");
        final List<String> warnings = new ArrayList<>();
        final ExecutorService thread =
                Executors.newSingleThreadExecutor(
                        BackgroundThread.daemons("berth-image-preparation"));
        try {
            final CompletableFuture<Void> done =
                    CompletableFuture.runAsync(
                            () ->
                                    ImagePreparation.await(
                                            cluster.catalog, function, image, warnings::add),
                            thread);
            while (!done.isDone()) {
                heartbeat.run();
                LockSupport.parkNanos(INTERVAL.toNanos());
            }
            done.join();
            warnings.forEach(cluster::warn);
        } catch (final CompletionException failure) {
            throw new Failure(
                    "function " + function.name() + ": " + Errors.reason(failure.getCause()),
                    failure);
        } finally {
            thread.shutdownNow();
        }
    }
}
