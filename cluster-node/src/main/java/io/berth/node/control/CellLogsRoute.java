package io.berth.node.control;

import io.berth.cluster.ServiceWindow;
import io.berth.control.ControlException;
import io.berth.control.ControlJson;
import io.berth.control.ControlRequest;
import io.berth.control.ControlRoute;
import io.berth.logs.LogQuery;
import io.berth.placement.view.FunctionIds;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Serves a {@link LogQuery} from a tenant's owner or an operator. */
public final class CellLogsRoute implements ControlRoute {
    /** The limit on concurrent queries, each of which may hold several MB. */
    private static final int AT_ONCE = 4;

    private static final long TURN_S = 10;

    private final Semaphore turns = new Semaphore(AT_ONCE, true);
    private final ServiceWindow service;

    public CellLogsRoute(final ServiceWindow service) {
        this.service = service;
    }

    @Override
    public void serve(final ControlRequest request) throws IOException {
        final LogQuery query = ControlJson.read(request.body(), LogQuery.class);
        request.requireOwner(query.tenant());
        final FunctionIds function =
                service.look(journal -> journal.tenant(query.tenant()).idsOf(query.function()))
                        .orElseThrow(
                                () ->
                                        new ControlException(
                                                ControlException.NOT_FOUND,
                                                "no function "
                                                        + query.tenant()
                                                        + "/"
                                                        + query.function()));
        try {
            if (!turns.tryAcquire(TURN_S, TimeUnit.SECONDS)) {
                throw new ControlException(
                        ControlException.BUSY, "too many concurrent log requests: try again");
            }
            try {
                request.answer(
                        ControlJson.write(
                                new LogGatherer(query, function).gather(service.workers())));
            } finally {
                turns.release();
            }
        } catch (final InterruptedException ex) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the node is stopping");
        }
    }
}
