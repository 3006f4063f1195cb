package io.berth.bench;

import io.berth.placement.message.OperatorRequests.InitialiseCell;
import io.berth.placement.state.ClusterSettings;

/** Builds the fleet that a {@link FleetPlan} describes. */
final class FleetBuilder {
    private final FleetPlan plan;
    private final Fleet fleet;

    FleetBuilder(final FleetPlan plan, final Fleet fleet) {
        this.plan = plan;
        this.fleet = fleet;
    }

    /** Builds a fleet whose sandboxes have all run once and are idle. */
    static Fleet warm(final FleetPlan plan) {
        return build(plan, new Fleet(plan));
    }

    /** Like {@link #warm}, but also times every log entry. */
    static Fleet grow(final FleetPlan plan, final EntryTimes times) {
        final Fleet fleet = new Fleet(plan);
        fleet.time(times);
        return build(plan, fleet);
    }

    private static Fleet build(final FleetPlan plan, final Fleet fleet) {
        final FleetBuilder builder = new FleetBuilder(plan, fleet);
        builder.begin();
        builder.createFunctions();
        builder.registerPeers();
        builder.fillAll();
        fleet.reportLoad();
        return fleet;
    }

    void begin() {
        final ClusterSettings settings = plan.cellSettings();
        fleet.log().newTerm(fleet.nowNs(), 1);
        fleet.took("newTerm");
        fleet.log().receive(fleet.nowNs(), new InitialiseCell(Fleet.ADMIN, 1, settings));
        fleet.checkDone("initialiseCell");
    }

    void createFunctions() {
        for (int tenant = 0; tenant < plan.tenants(); tenant++) {
            fleet.setTenant(
                    "tenant-" + tenant, FleetPlan.TENANT_CONCURRENCY, FleetPlan.TENANT_QUEUED);
        }
        for (int function = 0; function < plan.functions(); function++) {
            fleet.addFunction(plan.functionSettings(function));
        }
    }

    void registerPeers() {
        for (int client = 0; client < FleetPlan.CLIENTS; client++) {
            fleet.clientHello(client);
        }
        for (int worker = 0; worker < plan.workers(); worker++) {
            fleet.workerHello(worker, FleetPlan.WORKER_SANDBOXES, "");
        }
    }

    void fillAll() {
        for (int function = 0; function < plan.functions(); function++) {
            fill(fleet, function, plan.sandboxesOf(function));
        }
        fleet.checkIdle(plan.sandboxes());
    }

    /** Creates {@code count} idle sandboxes by running that many concurrent calls to completion. */
    static void fill(final Fleet fleet, final int function, final int count) {
        occupy(fleet, function, count);
        completeAll(fleet);
    }

    /** Sends {@code count} calls to a function without idle sandboxes, until all are placed. */
    static void occupy(final Fleet fleet, final int function, final int count) {
        final CommandRing placements = fleet.out.placements;
        final int target = placements.size() + count;
        for (int i = 0; i < count; i++) {
            fleet.advance(Fleet.STEP_NS);
            fleet.invoke(function);
        }
        while (placements.size() < target) {
            if (fleet.out.starts.isEmpty()) {
                throw new IllegalStateException(
                        String.format(
                                "function %s lacks %s of %s sandboxes, last rejection: %s",
                                function,
                                target - placements.size(),
                                count,
                                fleet.out.lastRejection));
            }
            fleet.advance(Fleet.STEP_NS);
            fleet.startNext();
        }
    }

    static void completeAll(final Fleet fleet) {
        while (!fleet.out.placements.isEmpty()) {
            fleet.advance(Fleet.STEP_NS);
            fleet.completeNext();
        }
    }
}
