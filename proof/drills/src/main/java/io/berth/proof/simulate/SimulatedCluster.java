package io.berth.proof.simulate;

import static io.berth.proof.simulate.DaySettings.DAY_NS;
import static io.berth.proof.simulate.SimulatedBalancer.OPERATOR;

import io.berth.migration.LevelRule;
import io.berth.placement.OutagePolicy;
import io.berth.placement.PlacementCommands.FunctionSettings;
import io.berth.placement.message.OperatorRequests.CreateFunction;
import io.berth.placement.message.OperatorRequests.InitialiseCell;
import io.berth.placement.message.OperatorRequests.SetBookings;
import io.berth.placement.message.OperatorRequests.SetOutage;
import io.berth.placement.message.OperatorRequests.SetPolicy;
import io.berth.placement.state.ClusterSettings;
import io.berth.proof.trace.Trace;
import io.berth.proof.trace.TraceFunction;
import io.berth.schemas.protocol.BookingMode;
import io.berth.schemas.protocol.KeepAlivePolicy;
import io.berth.schemas.protocol.SandboxKind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Berth in a simulation: the balancer, the workers, the clients and the functions of the trace. */
final class SimulatedCluster implements CallTarget {
    /** The lease length without real timing, so that idle workers rarely send a heartbeat. */
    static final long LONG_LEASE_NS = 3600_000_000_000L;

    /** A function gets bookings by default if its runs fit this timeout. */
    private static final long BOOKED_TIMEOUT_NS = 60_000_000_000L;

    private static final int MAX_INVOCATIONS = 100_000;

    final SimulatedBalancer balancer;

    /** The workers, keyed by endpoint. */
    final Map<String, SimulatedWorker> workers = new LinkedHashMap<>();

    private final SimulatedFleet fleet;
    private final DaySettings settings;
    private final List<SimulatedClient> clients = new ArrayList<>();
    private final long[] functionIds;
    private FunctionSettings first;

    SimulatedCluster(final SimulatedFleet fleet, final Trace trace, final PolicyPair policies) {
        this.fleet = fleet;
        settings = fleet.settings();
        functionIds = new long[trace.functions().size()];
        balancer = new SimulatedBalancer(fleet, policies);
        balancer.command(new InitialiseCell(OPERATOR, 0, cellSettings()));
        balancer.command(new SetPolicy(OPERATOR, 0, policies.settings()));
        if (settings.callers().standingBookings()
                && LevelRule.OUTAGES.appliesAt(policies.featureLevel())) {
            balancer.command(new SetOutage(OPERATOR, 0, OutagePolicy.DEFAULT_NS));
        }
        final Map<String, Integer> tenants = new HashMap<>();
        for (int i = 0; i < functionIds.length; i++) {
            final TraceFunction function = trace.functions().get(i);
            create(
                    i,
                    tenants.computeIfAbsent(function.owner(), owner -> tenants.size()),
                    function,
                    policies);
        }
        for (int i = 0; i < settings.workers(); i++) {
            final SimulatedWorker worker =
                    new SimulatedWorker(
                            i, fleet, balancer, client -> clients.get((int) client).fromWorkers);
            workers.put(worker.endpoint, worker);
        }
        while (clients.size() < settings.callers().clients()) {
            addClient();
        }
    }

    @Override
    public void call(final Call call) {
        final SimulatedClient client =
                settings.callers().clients() > 0
                        ? clients.get(call.client())
                        : clientWithFreeSlot();
        client.call(call, functionIds[call.function()]);
    }

    /** Deploys new code for the first function. */
    void deploy() {
        balancer.command(
                new CreateFunction(
                        OPERATOR,
                        0,
                        new FunctionSettings(
                                first.tenant(),
                                first.name(),
                                first.kind(),
                                "redeployed",
                                first.timeoutNs(),
                                first.keepAliveNs(),
                                first.expectedStartUpNs(),
                                first.memoryMb(),
                                first.reservedConcurrency(),
                                first.maxQueued())));
    }

    private SimulatedClient clientWithFreeSlot() {
        for (final SimulatedClient client : clients) {
            if (client.hasFreeSlot()) {
                return client;
            }
        }
        return addClient();
    }

    private SimulatedClient addClient() {
        final SimulatedClient client =
                new SimulatedClient(clients.size(), fleet, balancer, workers);
        clients.add(client);
        return client;
    }

    private ClusterSettings cellSettings() {
        return ClusterSettings.defaults(settings.seed(), 1, 2)
                .with(
                        s -> {
                            s.startTimeoutNs = DAY_NS;
                            if (fleet.overheads() == Overheads.NONE) {
                                s.tenantConcurrency = MAX_INVOCATIONS;
                            } else {
                                // A starved log must show as latency, since no peer here can
                                // reconnect.
                                s.workerShortGraceNs = DAY_NS;
                                s.workerLongGraceNs = DAY_NS;
                                s.workerSilenceNs = DAY_NS;
                            }
                            s.maxInvocations = MAX_INVOCATIONS;
                            s.maxTenants = functionIds.length;
                            s.maxFunctions = functionIds.length;
                            s.maxWorkers = settings.workers();
                            if (!settings.callers().hasRealTiming()) {
                                s.leaseNs = LONG_LEASE_NS;
                                s.workerShortGraceNs = DAY_NS;
                                s.workerLongGraceNs = DAY_NS;
                                s.workerSilenceNs = DAY_NS;
                                s.placementExpiryNs = DAY_NS;
                                s.fastTickNs = s.tickNs;
                            }
                        });
    }

    /** Creates a function with a one-day timeout, so that slowed runs are measured, not aborted. */
    private void create(
            final int index,
            final int tenant,
            final TraceFunction function,
            final PolicyPair policies) {
        final FunctionSettings created =
                new FunctionSettings(
                        "tenant-" + tenant,
                        "function-" + index,
                        SandboxKind.HANDLER,
                        "simulated",
                        DAY_NS,
                        policies.keepAlive().ofCell() == KeepAlivePolicy.GREEDY_DUAL
                                ? DAY_NS
                                : settings.keepAliveNs(),
                        settings.startUpNs(),
                        Math.max(1, (int) Math.ceil(function.memoryMb())),
                        FunctionSettings.NONE_RESERVED,
                        settings.maxQueued());
        first = index == 0 ? created : first;
        functionIds[index] = balancer.command(new CreateFunction(OPERATOR, 0, created));
        if (function.runTimes().maxNs() <= BOOKED_TIMEOUT_NS) {
            balancer.command(
                    new SetBookings(OPERATOR, 0, created.tenant(), created.name(), BookingMode.ON));
        }
    }
}
