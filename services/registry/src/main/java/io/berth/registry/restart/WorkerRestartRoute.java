package io.berth.registry.restart;

import io.berth.cluster.WorkerContact;
import io.berth.control.AnyNode;
import io.berth.control.ControlChannel;
import io.berth.control.ControlException;
import io.berth.control.ControlGate;
import io.berth.control.ControlJson;
import io.berth.control.ControlRequest;
import io.berth.control.ControlRoute;
import io.berth.control.SelfRestart;
import io.berth.control.WorkerControlClient;
import io.berth.registry.node.OwnNode;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.concurrent.CompletionException;

/** Passes a {@link SelfRestart} request to a worker. */
public final class WorkerRestartRoute implements ControlRoute {
    public static final String PATH = "/workers/restart";
    private static final Duration LIMIT = Duration.ofSeconds(15);

    private final OwnNode node;

    public WorkerRestartRoute(final OwnNode node) {
        this.node = node;
    }

    /** Asks this run of a worker to exit. With the run 0, it only asks whether the worker would. */
    public static SelfRestart.Outlook ask(final AnyNode nodes, final long workerId, final long run)
            throws IOException {
        return ControlJson.read(
                nodes.ask(
                        ControlChannel.request(PATH, "worker", workerId, "run", run),
                        null,
                        2 * (int) LIMIT.toMillis()),
                SelfRestart.Outlook.class);
    }

    @Override
    public void serve(final ControlRequest request) throws IOException {
        request.requireOperator();
        final long id = request.number("worker");
        final WorkerContact worker =
                node.context().window().workers().stream()
                        .filter(one -> one.worker().id() == id)
                        .findFirst()
                        .orElseThrow(() -> new IOException("it does not know the worker"));
        try (InputStream in =
                WorkerControlClient.ask(
                                worker.address(),
                                worker.key(),
                                SelfRestart.PATH,
                                ControlJson.write(request.number("run")),
                                LIMIT)
                        .join()) {
            request.answer(in.readNBytes(ControlGate.MAX_BODY_BYTES));
        } catch (final CompletionException ex) {
            throw new ControlException(
                    ControlException.NOT_FOUND, WorkerControlClient.reason(worker.address(), ex));
        }
    }
}
