package io.berth.node.control;

import io.berth.cluster.ServiceWindow;
import io.berth.cluster.WorkerContact;
import io.berth.control.ControlException;
import io.berth.control.ControlRequest;
import io.berth.control.ControlRoute;
import io.berth.control.WorkerControlClient;
import io.berth.repeat.AttemptQuery;
import io.berth.repeat.AttemptStatus;
import io.berth.repeat.Search;
import io.berth.schemas.protocol.WorkerState;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.agrona.CloseHelper;

/** Forwards an {@link AttemptQuery} to all workers, or only to the worker that runs the request. */
public final class AttemptRoute implements ControlRoute {
    private static final Duration LIMIT = Duration.ofSeconds(4);
    private static final int AT_A_TIME = 64;

    private final ServiceWindow service;
    private final BooleanSupplier isSettled;

    public AttemptRoute(final ServiceWindow service, final BooleanSupplier isSettled) {
        this.service = service;
        this.isSettled = isSettled;
    }

    @Override
    public void serve(final ControlRequest request) throws IOException {
        final String tenant = request.parameter("tenant");
        request.requireCaller(tenant);
        final long only = request.number("worker");
        // A partitioned node does not learn of new workers, and would miss a run on them.
        if (only == 0 && !isSettled.getAsBoolean()) {
            throw new ControlException(ControlException.BUSY, "it is neither leader nor follower");
        }
        // Keep this order: a worker that joins or is lost between the reads is still covered.
        final long roster =
                service.look(
                        journal ->
                                AttemptQuery.rosterOf(
                                        journal.directory().cellEpoch(),
                                        journal.directory().registrationEpoch()));
        final List<WorkerContact> workers =
                service.workers().stream()
                        .filter(
                                one ->
                                        one.worker().state() != WorkerState.DEAD
                                                && (only == 0 || one.worker().id() == only))
                        .toList();
        // The request's name begins with the function and its qualifier.
        final String function = request.parameter("request").split("[:\n]", 2)[0];
        final long sinceLossMs =
                TimeUnit.NANOSECONDS.toMillis(
                        service.look(
                                journal ->
                                        Math.min(
                                                journal.sinceWorkerLostNs(),
                                                journal.directory()
                                                        .sinceStrandedNs(tenant, function))));
        final AttemptQuery look =
                new AttemptQuery(
                        AttemptQuery.requestOf(tenant, request.parameter("request")),
                        (int) request.number("attempt"),
                        request.number("reach"),
                        0,
                        roster);
        final Search search = new Search(roster, only != 0 || sinceLossMs <= look.reachMs());
        for (int first = 0; first < workers.size(); first += AT_A_TIME) {
            if (isFound(
                    workers.subList(first, Math.min(first + AT_A_TIME, workers.size())),
                    look,
                    search,
                    request)) {
                return;
            }
        }
        request.answer(search.sighting().toBytes(new byte[0]));
    }

    /** Responds as soon as a worker reports the run, without waiting for hung workers. */
    private static boolean isFound(
            final List<WorkerContact> workers,
            final AttemptQuery look,
            final Search search,
            final ControlRequest request)
            throws IOException {
        final List<CompletableFuture<InputStream>> open = new ArrayList<>();
        for (final WorkerContact one : workers) {
            open.add(
                    WorkerControlClient.ask(
                                    one.address(),
                                    one.key(),
                                    AttemptQuery.PATH,
                                    look.to(one.worker().id()).toBytes(),
                                    LIMIT)
                            .exceptionally(silence -> InputStream.nullInputStream()));
        }
        try {
            while (!open.isEmpty()) {
                try (InputStream answer = next(open)) {
                    search.add(read(answer));
                    if (search.sighting().isRun()) {
                        final OutputStream out = request.stream();
                        out.write(search.sighting().toBytes(new byte[0]));
                        answer.transferTo(out);
                        return true;
                    }
                    drain(answer);
                }
            }
            return false;
        } finally {
            open.forEach(late -> late.thenAccept(CloseHelper::quietClose));
        }
    }

    private static InputStream next(final List<CompletableFuture<InputStream>> open) {
        final Object answer =
                CompletableFuture.anyOf(open.toArray(CompletableFuture<?>[]::new)).join();
        open.removeIf(one -> one.getNow(null) == answer);
        return (InputStream) answer;
    }

    private static AttemptStatus read(final InputStream answer) {
        try {
            return AttemptStatus.read(answer);
        } catch (final IOException cutOff) {
            return AttemptStatus.NONE;
        }
    }

    /** Reads to the end of the response, so that the connection can be reused. */
    private static void drain(final InputStream answer) {
        try {
            answer.read();
        } catch (final IOException cutOff) {
            // The worker's status has already been recorded.
        }
    }
}
