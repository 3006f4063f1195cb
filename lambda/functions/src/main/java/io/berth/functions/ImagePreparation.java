package io.berth.functions;

import io.berth.catalog.Catalog;
import io.berth.catalog.FunctionFiles;
import io.berth.client.FunctionSettings;
import io.berth.code.CodeStore;
import io.berth.code.RuntimeLabels;
import io.berth.concurrent.Await;
import io.berth.errors.Failure;
import io.berth.packaging.StoredImage;
import io.berth.requests.ImageRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** Has workers unpack an image before a function gets it, so that no call waits for that. */
public final class ImagePreparation {
    private static final Duration LIMIT = Duration.ofMinutes(30);
    private static final Duration INTERVAL = Duration.ofMillis(200);
    private static final long SILENCE_NS = TimeUnit.SECONDS.toNanos(30);
    private static final long HOLD_NS = CodeStore.SHORT_GRACE_NS / 4;

    private final Cluster cluster;
    private final LongSupplier clockNs;
    private final List<String> waiting;
    private final Map<String, Long> heardNs = new HashMap<>();
    private final Map<String, String> failures = new TreeMap<>();
    private final List<String> silent = new ArrayList<>();
    private boolean hasSucceeded;
    private long heldNs;

    /** The requests for one image. */
    interface Cluster {
        ImageRequest.Result ask(List<String> workers) throws IOException;

        /** Keeps the nodes from removing the image, to which nothing refers yet. */
        void hold() throws IOException;
    }

    ImagePreparation(
            final Cluster cluster, final List<String> workers, final LongSupplier clockNs) {
        this.cluster = cluster;
        this.clockNs = clockNs;
        waiting = new ArrayList<>(workers);
        heldNs = clockNs.getAsLong();
    }

    /**
     * Blocks until every worker that could run the function has unpacked a stored image, or has
     * failed to.
     *
     * @throws Failure if a worker has failed and none has succeeded.
     */
    public static void await(
            final Catalog catalog,
            final FunctionSettings function,
            final StoredImage image,
            final Consumer<String> warnings) {
        final String archive = image.archive();
        final Cluster cluster =
                new Cluster() {
                    @Override
                    public ImageRequest.Result ask(final List<String> workers) throws IOException {
                        return new ImageRequest(function.tenant(), archive, workers)
                                .send(catalog.nodes);
                    }

                    @Override
                    public void hold() throws IOException {
                        catalog.code.putImage(function.tenant(), image.toBytes());
                    }
                };
        final List<String> labels =
                Stream.concat(
                                RuntimeLabels.split(function.labels())
                                        .filter(label -> !RuntimeLabels.isAutomatic(label)),
                                Stream.of(RuntimeLabels.ofImages(image.architecture())))
                        .toList();
        final List<String> workers =
                FunctionFiles.access(() -> WorkerLabels.fitting(catalog.nodes, function, labels));
        final ImagePreparation preparation =
                new ImagePreparation(cluster, workers, System::nanoTime);
        Await.until(LIMIT, INTERVAL, preparation::poll);
        if (Thread.currentThread().isInterrupted()) {
            throw new Failure("the preparation of the image was interrupted");
        }
        preparation.report(warnings);
    }

    /** Asks the next workers, and returns whether none is left. */
    boolean poll() {
        final List<String> asked = waiting.stream().limit(ImageRequest.MAX_WORKERS).toList();
        final Map<String, ImageRequest.Progress> responses = ask(asked);
        final long nowNs = clockNs.getAsLong();
        for (final String worker : asked) {
            final ImageRequest.Progress progress = responses.get(worker);
            if (progress == null) {
                if (nowNs - heardNs.computeIfAbsent(worker, first -> nowNs) > SILENCE_NS) {
                    waiting.remove(worker);
                    silent.add(worker);
                }
            } else if (!progress.finished()) {
                heardNs.put(worker, nowNs);
            } else if (progress.failure().isEmpty()) {
                waiting.remove(worker);
                hasSucceeded = true;
            } else {
                waiting.remove(worker);
                failures.put(worker, progress.failure());
            }
        }
        return waiting.isEmpty();
    }

    private Map<String, ImageRequest.Progress> ask(final List<String> workers) {
        try {
            if (clockNs.getAsLong() - heldNs > HOLD_NS) {
                heldNs = clockNs.getAsLong();
                cluster.hold();
            }
            return cluster.ask(workers).workers();
        } catch (final IOException unavailable) {
            return Map.of();
        }
    }

    void report(final Consumer<String> warnings) {
        for (final Map.Entry<String, String> failure : failures.entrySet()) {
            final String line =
                    "worker %s cannot unpack the image: %s"
                            .formatted(failure.getKey(), failure.getValue());
            if (!hasSucceeded) {
                throw new Failure(line);
            }
            warnings.accept(line);
        }
        silent.addAll(waiting);
        if (!silent.isEmpty()) {
            warnings.accept(
                    "these workers have not confirmed that they have the image, so their first starts may time out: "
                            + String.join(", ", silent));
        }
    }
}
