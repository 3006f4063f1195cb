package io.berth.events.sources;

import io.berth.events.state.Event;
import io.berth.events.state.RunResult;
import io.berth.requests.FunctionCapacity;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;

/**
 * Serves the requests of poller processes, within a fixed part of the member's heap. Thread-safe.
 */
final class PollerRequests {
    /** Pollers stop reading at 128 MiB, but each of their threads may have begun one more read. */
    private final Semaphore eventBytes = new Semaphore(160 << 20);

    /** Results gather while a poller process is stalled. */
    private final Semaphore resultBytes = new Semaphore(64 << 20);

    /**
     * Far below the backlog at which the leader refuses changes, such as the removal of the
     * mapping.
     */
    private final Semaphore keptBytes = new Semaphore(16 << 20);

    private final BatchTarget target;

    PollerRequests(final BatchTarget target) {
        this.target = target;
    }

    /** Starts to serve a request. It blocks while too many failed records wait for the disks. */
    void serve(final PollerMessage request, final PollerLink link) {
        if (request instanceof PollerMessage.Run run) {
            final long id = run.id();
            run(run).thenAccept(result -> respond(id, result, link));
        } else if (request instanceof PollerMessage.Keep keep) {
            final int bytes = Event.ROW_BYTES + keep.record().payload().length;
            keptBytes.acquireUninterruptibly(bytes);
            target.keep(keep.record())
                    .thenAccept(
                            outcome -> {
                                keptBytes.release(bytes);
                                link.send(new PollerMessage.Kept(keep.id(), outcome));
                            });
        } else if (request instanceof PollerMessage.AskLoops ask) {
            target.stopsLoops(ask.target())
                    .thenAccept(stops -> link.send(new PollerMessage.Loops(ask.id(), stops)));
        } else if (request instanceof PollerMessage.AskCapacity ask) {
            final FunctionCapacity capacity = target.capacity(ask.target());
            if (capacity != null) {
                link.send(new PollerMessage.Capacity(ask.target(), capacity));
            }
        }
    }

    private CompletableFuture<RunResult> run(final PollerMessage.Run run) {
        final int bytes = run.payload().length;
        if (!eventBytes.tryAcquire(bytes)) {
            return CompletableFuture.completedFuture(
                    RunResult.of(
                            RunResult.Kind.NOT_RUN,
                            "the running batches of all mappings fill their memory"));
        }
        return target.run(run.target(), run.payload(), run.traceId())
                .whenComplete((result, never) -> eventBytes.release(bytes));
    }

    private void respond(final long id, final RunResult result, final PollerLink link) {
        final int bytes = result.body().length;
        if (resultBytes.tryAcquire(bytes)) {
            link.send(new PollerMessage.Ran(id, result), () -> resultBytes.release(bytes));
        } else {
            link.send(
                    new PollerMessage.Ran(
                            id,
                            RunResult.of(
                                    RunResult.Kind.UNKNOWN,
                                    "its result was dropped, because the poller process is stalled")));
        }
    }
}
