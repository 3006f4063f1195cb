package io.berth.node.lambda;

import io.berth.cluster.ServiceWindow;
import io.berth.control.ControlException;
import io.berth.control.ControlRequest;
import io.berth.control.ControlRoute;
import io.berth.placement.view.CallJournal;
import io.berth.placement.view.ClusterDirectory;
import io.berth.placement.view.FunctionIds;
import io.berth.placement.view.FunctionLimits;
import io.berth.placement.view.FunctionListing;
import io.berth.requests.FunctionCapacity;
import io.berth.requests.ProvisionedMemory;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.wire.Qualifier;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Tells the event store whether a function exists and what limits it. Only the leader knows every
 * new function.
 */
final class CapacityRoute implements ControlRoute {
    private final ServiceWindow service;

    CapacityRoute(final ServiceWindow service) {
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

    public void serveDocuments(final ControlRequest request) throws IOException {
        answer(
                request,
                leader ->
                        versions(leader, request.parameter("tenant"), request.parameter("function"))
                                .findFirst()
                                .map(CapacityRoute::digestsOf)
                                .orElse(List.of("", "")));
    }

    /** Serves what the event store has to meter as provisioned concurrency. */
    public void serveProvisioned(final ControlRequest request) throws IOException {
        answer(request, CapacityRoute::provisioned);
    }

    private static List<ProvisionedMemory> provisioned(final CallJournal leader) {
        return leader.directory().provisioned().stream()
                .map(
                        one ->
                                new ProvisionedMemory(
                                        one.tenant(),
                                        Qualifier.withoutVersion(one.name()),
                                        one.memoryMb()))
                .toList();
    }

    private static List<String> digestsOf(final FunctionListing.Item version) {
        return List.of(
                version.document(), version.kind() == SandboxKind.PROCESS ? version.code() : "");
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
                                        fleetMb,
                                        timeoutMs(journal, tenant, function),
                                        limits.isolatesTenantIds()))
                .orElse(FunctionCapacity.MISSING);
    }

    private static long timeoutMs(
            final CallJournal journal, final String tenant, final String function) {
        return versions(journal, tenant, function)
                .mapToLong(version -> TimeUnit.NANOSECONDS.toMillis(version.timeoutNs()))
                .max()
                .orElse(0);
    }

    /** Returns the one or two versions that a call to {@code NAME[:QUALIFIER]} may run. */
    private static Stream<FunctionListing.Item> versions(
            final CallJournal journal, final String tenant, final String function) {
        final FunctionIds ids = journal.tenant(tenant).idsOf(function).orElse(null);
        if (ids == null) {
            return Stream.empty();
        }
        return ids.byVersion().keySet().stream()
                .filter(number -> number == 0 || !ids.name().equals(function))
                .map(number -> new FunctionListing.Query(tenant, ids.name(), number - 1, true, 1))
                .flatMap(query -> journal.directory().functions(query).items().stream());
    }
}
