package io.berth.node.lambda;

import io.berth.cluster.ServiceWindow;
import io.berth.control.ControlException;
import io.berth.control.ControlRequest;
import io.berth.control.ControlRoute;
import io.berth.placement.view.CallJournal;
import io.berth.requests.ProvisionedMemory;
import io.berth.wire.Qualifier;
import java.io.IOException;
import java.util.Optional;

/** Tells the event store what it has to meter as provisioned concurrency. */
final class ProvisionedRoute implements ControlRoute {
    private final ServiceWindow service;

    ProvisionedRoute(final ServiceWindow service) {
        this.service = service;
    }

    @Override
    public void serve(final ControlRequest request) throws IOException {
        request.requireOperator();
        request.answerJson(
                service
                        .look(
                                journal ->
                                        Optional.of(journal)
                                                .filter(CallJournal::leads)
                                                .map(leader -> leader.directory().provisioned()))
                        .orElseThrow(
                                () ->
                                        new ControlException(
                                                ControlException.BUSY, "it is not the leader"))
                        .stream()
                        .map(
                                one ->
                                        new ProvisionedMemory(
                                                one.tenant(),
                                                Qualifier.withoutVersion(one.name()),
                                                one.memoryMb()))
                        .toList());
    }
}
