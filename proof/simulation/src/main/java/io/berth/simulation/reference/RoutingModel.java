package io.berth.simulation.reference;

import io.berth.schemas.protocol.RejectReason;
import io.berth.simulation.check.KnownFleet;
import io.berth.simulation.check.KnownLimits;
import io.berth.simulation.check.Step;
import io.berth.simulation.model.Call;
import io.berth.simulation.model.CheckFailure;
import io.berth.simulation.model.RequestKey;
import io.berth.simulation.view.LiveSandbox;
import io.berth.simulation.view.LiveWorker;
import io.berth.simulation.view.StateView;
import java.util.HashSet;
import java.util.Set;

/**
 * The reference model of servers, homes and partitions (rules 72 to 74). It takes the place of the
 * {@link Twin} in seeds with routing, and leaves the other rules to the checkers.
 */
public final class RoutingModel {
    private final NaiveServers servers;
    private final NaiveHomes homes;
    private final NaivePartitions partitions;
    private final Set<RequestKey> answered = new HashSet<>();

    public RoutingModel(final KnownLimits limits, final KnownFleet fleet) {
        servers = new NaiveServers(limits, fleet);
        homes = new NaiveHomes(limits, fleet);
        partitions = new NaivePartitions(limits);
    }

    /**
     * Applies an entry, and throws {@link CheckFailure} if the state machine has decided otherwise.
     */
    public void onStep(final Step step) {
        final Call response = step.is("invoke") ? firstResponse(step) : null;
        for (final Call output : step.outputs()) {
            if (isResponse(output)) {
                answered.add(RequestKey.of(output));
            }
        }
        servers.onStep(step);
        partitions.onStep(step);
        checkWorkersOfPartitions(step.after());
        if (response != null) {
            partitions.onRequest(step, response);
            homes.onRequest(step, response);
        }
    }

    private void checkWorkersOfPartitions(final StateView state) {
        for (final LiveSandbox sandbox : state.sandboxes().values()) {
            require(
                    !state.routing().partitions().containsKey(sandbox.functionId())
                            || servers.hasOfferedToForward(sandbox.workerId()),
                    "a partition's sandbox is on a worker that reads tenant IDs",
                    sandbox);
        }
    }

    /** Returns how the entry decides its request, or null if it repeats or ignores the request. */
    private Call firstResponse(final Step step) {
        final RequestKey request = RequestKey.of(step.command());
        return step.outputs().stream()
                .filter(
                        one ->
                                isResponse(one)
                                        && RequestKey.of(one).equals(request)
                                        && !answered.contains(request))
                .findFirst()
                .orElse(null);
    }

    private static boolean isResponse(final Call output) {
        return Set.of("placed", "waiting", "rejected", "ended").contains(output.name());
    }

    /** Describes a server that lacks seats although a worker could take them, or returns null. */
    public String missingSeats(final StateView state) {
        return servers.missingSeats(state);
    }

    static boolean isRejected(final Call response, final RejectReason reason) {
        return response.name().equals("rejected") && response.argument("reason") == reason;
    }

    /** Returns whether the sandbox could have taken a call at any point of the entry. */
    static boolean staysFree(
            final long sandboxId,
            final Step step,
            final KnownLimits limits,
            final KnownFleet fleet) {
        final LiveSandbox sandbox = step.after().sandboxes().get(sandboxId);
        if (sandbox == null
                || !sandbox.pooled()
                || !sandbox.equals(step.before().sandboxes().get(sandboxId))) {
            return false;
        }
        final KnownLimits.Function function = limits.function(sandbox.functionId());
        final LiveWorker worker = step.after().workers().get(sandbox.workerId());
        return step.before().isAtRest()
                && sandbox.functionVersion() == function.version()
                && fleet.mayTakeNew(worker)
                && fleet.carries(worker, function.settings().labels());
    }

    static void require(final boolean holds, final String promise, final Object subject) {
        if (!holds) {
            throw new CheckFailure("the model requires that " + promise + ": " + subject);
        }
    }
}
