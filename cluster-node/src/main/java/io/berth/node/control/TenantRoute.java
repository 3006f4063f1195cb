package io.berth.node.control;

import io.berth.cluster.ServiceWindow;
import io.berth.control.ControlException;
import io.berth.control.ControlJson;
import io.berth.control.ControlRequest;
import io.berth.control.ControlRoute;
import io.berth.node.NodeConfiguration;
import io.berth.node.NodeOperations;
import io.berth.node.NodeStatus;
import io.berth.placement.view.CallJournal;
import io.berth.placement.view.TenantOverview;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Serves a tenant's overview to its owner. Only the leader has the statistics and responds. */
public final class TenantRoute implements ControlRoute {
    public static final String PATH = "/tenant";

    /** Throttles copying: the next overview starts after this multiple of the last copy's time. */
    private static final int REST = 20;

    private static final long LONGEST_REST_NS = TimeUnit.SECONDS.toNanos(1);

    private final NodeConfiguration configuration;
    private final ServiceWindow service;
    private volatile long restedNs = System.nanoTime();

    /**
     * @param timeMs the time of the overview, on the leader's monotonic clock.
     */
    record Answer(int leader, long term, int nodes, long timeMs, TenantOverview tenant) {}

    public TenantRoute(final NodeConfiguration configuration, final ServiceWindow service) {
        this.configuration = configuration;
        this.service = service;
    }

    @Override
    public void serve(final ControlRequest request) throws IOException {
        final String tenant = request.parameter("tenant");
        request.requireOwner(tenant);
        final NodeStatus status = NodeOperations.readStatus(configuration.aeronDir());
        if (!status.isLeader()) {
            throw new ControlException(ControlException.BUSY, "it is not the leader");
        }
        request.answer(ControlJson.write(inTurn(tenant, status.leadershipTermId())));
    }

    private synchronized Answer inTurn(final String tenant, final long term) throws IOException {
        LockSupport.parkNanos(restedNs - System.nanoTime());
        return service.look(journal -> copy(journal, tenant, term));
    }

    private Answer copy(final CallJournal journal, final String tenant, final long term) {
        final long startNs = System.nanoTime();
        final TenantOverview overview = journal.tenant(tenant).overview();
        restedNs = startNs + Math.min(LONGEST_REST_NS, REST * (System.nanoTime() - startNs));
        return new Answer(
                configuration.nodeId(),
                term,
                configuration.members().size(),
                TimeUnit.NANOSECONDS.toMillis(startNs),
                overview);
    }
}
