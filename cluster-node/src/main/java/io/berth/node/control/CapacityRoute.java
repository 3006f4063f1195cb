package io.berth.node.control;

import io.berth.cluster.ServiceWindow;
import io.berth.control.ControlException;
import io.berth.control.ControlRequest;
import io.berth.control.ControlRoute;
import io.berth.control.FunctionCapacity;
import io.berth.placement.view.CallJournal;
import io.berth.placement.view.ClusterDirectory;
import io.berth.placement.view.FunctionLimits;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Function;

/**
 * Tells the event store whether a function exists and what limits it. Only the leader knows every
 * new function.
 */
public final class CapacityRoute implements ControlRoute {
    private final ServiceWindow service;

    public CapacityRoute(final ServiceWindow service) {
        this.service = service;
    }

    @Override
    public void serve(final ControlRequest request) throws IOException {
        answer(
                request,
                leader -> copy(leader, request.parameter("tenant"), request.parameter("function")));
    }

    public void serveManifest(final ControlRequest request) throws IOException {
        answer(
                request,
                leader ->
                        leader.tenant(request.parameter("tenant"))
                                .limitsOf(request.parameter("function"))
                                .map(FunctionLimits::manifest)
                                .orElse(""));
    }

    private void answer(final ControlRequest request, final Function<CallJournal, ?> query)
            throws IOException {
        request.requireOperator();
        final Optional<?> answer =
                service.look(journal -> Optional.of(journal).filter(CallJournal::leads).map(query));
        request.answerJson(
                answer.orElseThrow(
                        () -> new ControlException(ControlException.BUSY, "it is not the leader")));
    }

    private static FunctionCapacity copy(
            final CallJournal journal, final String tenant, final String function) {
        final long fleetMb =
                journal.directory().candidates().stream()
                        .mapToLong(ClusterDirectory.Candidate::memoryMb)
                        .sum();
        return journal.tenant(tenant)
                .limitsOf(function)
                .map(
                        limits ->
                                new FunctionCapacity(
                                        true,
                                        limits.reserved(),
                                        limits.unreserved(),
                                        limits.memoryMb(),
                                        limits.perSandbox(),
                                        limits.tenantMb(),
                                        fleetMb))
                .orElse(FunctionCapacity.MISSING);
    }
}
