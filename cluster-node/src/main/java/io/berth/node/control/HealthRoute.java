package io.berth.node.control;

import io.berth.cluster.ServiceWindow;
import io.berth.control.ControlRequest;
import io.berth.control.ControlRoute;
import io.berth.control.NodeHealth;
import io.berth.node.member.NodeConfiguration;
import io.berth.node.member.NodeOperations;
import io.berth.node.member.NodeStatus;
import java.io.IOException;
import java.util.Objects;

/** Serves this node's {@link NodeHealth}. */
public final class HealthRoute implements ControlRoute {
    private final NodeConfiguration configuration;
    private final ServiceWindow service;

    public HealthRoute(final NodeConfiguration configuration, final ServiceWindow service) {
        this.configuration = configuration;
        this.service = service;
    }

    @Override
    public void serve(final ControlRequest request) throws IOException {
        request.requireOwner(request.parameter("tenant"));
        final NodeStatus status = NodeOperations.readStatus(configuration.aeronDir());
        request.answerJson(
                new NodeHealth(
                        configuration.nodeId(),
                        configuration.ingress(),
                        status.isLeader(),
                        Objects.toString(MemberHealth.whyNotReady(configuration, service), ""),
                        status.leadershipTermId(),
                        status.commitPosition()));
    }
}
