package io.berth.node.lambda;

import io.berth.cluster.ServiceWindow;
import io.berth.cluster.WorkerContact;
import io.berth.control.ControlException;
import io.berth.control.ControlJson;
import io.berth.control.ControlRequest;
import io.berth.control.ControlRoute;
import io.berth.node.control.WorkerPoll;
import io.berth.requests.ImageRequest;
import io.berth.requests.RuntimeInventory;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;

/**
 * Serves the {@link RuntimeInventory} of all workers to a tenant's owner, and has them load images.
 */
final class RuntimesRoute implements ControlRoute {
    private static final int QUERIES_AT_ONCE = 4;
    private static final Duration LIMIT = Duration.ofMillis(RuntimeInventory.WORKER_LIMIT_MS);
    private static final Duration IMAGE_LIMIT = Duration.ofMillis(ImageRequest.WORKER_LIMIT_MS);

    private final Semaphore turns = new Semaphore(QUERIES_AT_ONCE);
    private final ServiceWindow service;

    RuntimesRoute(final ServiceWindow service) {
        this.service = service;
    }

    @Override
    public void serve(final ControlRequest request) throws IOException {
        request.requireOwner(request.parameter("tenant"));
        if (!turns.tryAcquire()) {
            throw new ControlException(
                    ControlException.BUSY, "too many concurrent requests for runtimes: try again");
        }
        try {
            request.answerJson(gather());
        } catch (final InterruptedException ex) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the node is stopping");
        } finally {
            turns.release();
        }
    }

    /** Passes the {@link ImageRequest} of a tenant's owner on to workers. */
    void serveImage(final ControlRequest request) throws IOException {
        final String tenant = request.parameter("tenant");
        request.requireOwner(tenant);
        final ImageRequest asked = ControlJson.read(request.body(), ImageRequest.class);
        final List<WorkerContact> workers =
                service.workers().stream()
                        .filter(
                                one ->
                                        !WorkerPoll.isDead(one)
                                                && asked.workers().contains(one.worker().name()))
                        .limit(ImageRequest.MAX_WORKERS)
                        .toList();
        final Map<String, ImageRequest.Progress> responses = new TreeMap<>();
        try {
            new WorkerPoll<>(
                            ImageRequest.PATH,
                            IMAGE_LIMIT,
                            ImageRequest.Progress.class,
                            responses::put)
                    .ask(workers, name -> new ImageRequest(tenant, asked.archive(), List.of(name)));
        } catch (final InterruptedException stopping) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the node is stopping");
        }
        request.answerJson(new ImageRequest.Result(responses));
    }

    private RuntimeInventory gather() throws IOException, InterruptedException {
        final List<WorkerContact> asked =
                service.workersWithCode().stream().filter(one -> !WorkerPoll.isDead(one)).toList();
        final List<RuntimeInventory> parts = new ArrayList<>();
        final Map<String, String> unanswered =
                new WorkerPoll<>(
                                RuntimeInventory.PATH,
                                LIMIT,
                                RuntimeInventory.class,
                                (worker, part) -> parts.add(part))
                        .askPlatform(asked, worker -> Map.of());
        return new RuntimeInventory(
                parts.stream().flatMap(part -> part.interpreters().stream()).distinct().toList(),
                !asked.isEmpty() && unanswered.isEmpty(),
                parts.stream().flatMap(part -> part.architectures().stream()).distinct().toList(),
                parts.stream().anyMatch(RuntimeInventory::allowsOthers));
    }
}
