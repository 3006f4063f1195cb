package io.berth.node.lambda;

import io.berth.cluster.ServiceWindow;
import io.berth.cluster.WorkerContact;
import io.berth.control.ControlJson;
import io.berth.control.ControlRequest;
import io.berth.control.ControlRoute;
import io.berth.node.control.WorkerPoll;
import io.berth.requests.ImageRequest;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Passes the {@link ImageRequest} of a tenant's owner on to workers. */
final class ImageRoute implements ControlRoute {
    private static final Duration LIMIT = Duration.ofMillis(ImageRequest.WORKER_LIMIT_MS);

    private final ServiceWindow service;

    ImageRoute(final ServiceWindow service) {
        this.service = service;
    }

    @Override
    public void serve(final ControlRequest request) throws IOException {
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
            new WorkerPoll<>(ImageRequest.PATH, LIMIT, ImageRequest.Progress.class, responses::put)
                    .ask(workers, name -> new ImageRequest(tenant, asked.archive(), List.of(name)));
        } catch (final InterruptedException stopping) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the node is stopping");
        }
        request.answerJson(new ImageRequest.Result(responses));
    }
}
