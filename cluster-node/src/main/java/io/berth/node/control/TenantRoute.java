package io.berth.node.control;

import io.berth.cluster.ServiceWindow;
import io.berth.control.ControlException;
import io.berth.control.ControlJson;
import io.berth.control.ControlRequest;
import io.berth.control.ControlRoute;
import io.berth.node.member.NodeConfiguration;
import io.berth.node.member.NodeOperations;
import io.berth.node.member.NodeStatus;
import io.berth.placement.view.FunctionDemand;
import io.berth.placement.view.PoolStatus;
import io.berth.placement.view.ServerStatus;
import io.berth.placement.view.TenantOverview;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Serves a tenant's overview to its owner. Only the leader has the statistics and responds. */
public final class TenantRoute implements ControlRoute {
    public static final String PATH = "/tenant";

    private final NodeConfiguration configuration;
    private final PacedLooks service;

    /**
     * @param timeMs the time of the overview, on the leader's monotonic clock.
     */
    record Answer(
            int leader,
            long term,
            int nodes,
            long timeMs,
            TenantOverview tenant,
            List<FunctionDemand> demand,
            List<ServerStatus> servers,
            List<PoolStatus> pools) {}

    public TenantRoute(final NodeConfiguration configuration, final ServiceWindow service) {
        this.configuration = configuration;
        this.service = new PacedLooks(service);
    }

    @Override
    public void serve(final ControlRequest request) throws IOException {
        final String tenant = request.parameter("tenant");
        request.requireOwner(tenant);
        final NodeStatus status = NodeOperations.readStatus(configuration.aeronDir());
        if (!status.isLeader()) {
            throw new ControlException(ControlException.BUSY, "it is not the leader");
        }
        final String function = request.parameter("function");
        request.answer(
                ControlJson.write(
                        service.look(
                                journal ->
                                        new Answer(
                                                configuration.nodeId(),
                                                status.leadershipTermId(),
                                                configuration.members().size(),
                                                TimeUnit.NANOSECONDS.toMillis(System.nanoTime()),
                                                journal.tenant(tenant).overview(function),
                                                journal.tenant(tenant).demandOf(function),
                                                // The console shows this to any user of the tenant,
                                                // whatever key asks for it.
                                                tenant.isEmpty()
                                                        ? List.of()
                                                        : journal.servers().list(tenant, "", false),
                                                tenant.isEmpty()
                                                        ? List.of()
                                                        : journal.pools()
                                                                .list(tenant, "", false)))));
    }
}
