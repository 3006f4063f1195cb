package io.berth.node.lambda;

import io.berth.cluster.ServiceWindow;
import io.berth.control.ControlException;
import io.berth.control.ControlJson;
import io.berth.control.ControlRequest;
import io.berth.control.ControlRoute;
import io.berth.logs.search.LogQuery;
import io.berth.logs.search.LogScan;
import io.berth.placement.view.FunctionIds;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Serves a {@link LogQuery} or a {@link LogScan} from a tenant's owner or an operator. */
final class ClusterLogsRoute implements ControlRoute {
    /** The limit on concurrent queries, each of which may hold several MB. */
    private static final int AT_ONCE = 4;

    private static final long TURN_S = 10;

    private final Semaphore turns = new Semaphore(AT_ONCE, true);
    private final ServiceWindow service;

    private interface Gathering {
        Object run(LogGatherer gatherer) throws IOException, InterruptedException;
    }

    ClusterLogsRoute(final ServiceWindow service) {
        this.service = service;
    }

    @Override
    public void serve(final ControlRequest request) throws IOException {
        final LogQuery query = ControlJson.read(request.body(), LogQuery.class);
        answer(
                request,
                query.tenant(),
                query.function(),
                gatherer ->
                        gatherer.gather(
                                query,
                                service.look(journal -> journal.directory().formerWorkers())));
    }

    /** The route of {@link LogScan#PATH}. */
    public void serveScan(final ControlRequest request) throws IOException {
        final LogScan scan = ControlJson.read(request.body(), LogScan.class);
        answer(
                request,
                scan.tenant(),
                scan.function(),
                gatherer ->
                        gatherer.gather(
                                scan, service.look(journal -> journal.directory().departures())));
    }

    private void answer(
            final ControlRequest request,
            final String tenant,
            final String name,
            final Gathering gathering)
            throws IOException {
        request.requireOwner(tenant);
        final FunctionIds function =
                service.look(journal -> journal.tenant(tenant).idsOf(name))
                        .orElseThrow(
                                () ->
                                        new ControlException(
                                                ControlException.NOT_FOUND,
                                                "no function " + tenant + "/" + name));
        try {
            if (!turns.tryAcquire(TURN_S, TimeUnit.SECONDS)) {
                throw new ControlException(
                        ControlException.BUSY, "too many concurrent log requests: try again");
            }
            try {
                request.answer(
                        ControlJson.write(
                                gathering.run(
                                        new LogGatherer(function, service.workersWithCode()))));
            } finally {
                turns.release();
            }
        } catch (final InterruptedException ex) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the node is stopping");
        }
    }
}
