package io.berth.placement.state;

import static io.berth.placement.state.RecordTable.NONE;
import static io.berth.placement.state.StateInvariants.equal;

import io.berth.wire.CpuLoad;

/** Part of {@link StateInvariants}: the workers' CPU demand and the {@link FleetCpu} sums. */
final class LoadInvariants {
    private LoadInvariants() {}

    static void check(final PlacementState state) {
        final WorkerTable workers = state.workers;
        final long[] charged = charges(state);
        final FleetCpu recounted = new FleetCpu(workers, state.tenants);
        for (int worker = 0; worker < workers.highWater(); worker++) {
            if (workers.isLive(worker)) {
                equal(
                        "charged demand",
                        worker,
                        charged[worker],
                        workers.get(worker, WorkerTable.CHARGED_DEMAND));
                final long startDemand = workers.get(worker, WorkerTable.START_DEMAND);
                final long most = (long) CpuLoad.ONE * workers.get(worker, WorkerTable.STARTING);
                equal("start demand", worker, Math.min(most, startDemand), startDemand);
                if (workers.get(worker, WorkerTable.CANDIDATE) != NONE) {
                    recounted.count(worker, 1);
                }
            }
        }
        equal(
                "validity flag of the CPU sums",
                0,
                1,
                state.cpu.isSameAs(recounted, activeTenants(state)) ? 1 : 0);
    }

    private static long[] charges(final PlacementState state) {
        final InvocationTable invocations = state.invocations;
        final long[] charged = new long[state.workers.highWater()];
        for (int invocation = 0; invocation < invocations.highWater(); invocation++) {
            if (invocations.isLive(invocation)) {
                final int charge = invocations.get(invocation, InvocationTable.CPU_CHARGE);
                final int sandbox = invocations.get(invocation, InvocationTable.SANDBOX);
                if (sandbox == NONE) {
                    equal("CPU charge of an invocation without a slot", invocation, 0, charge);
                } else {
                    charged[state.sandboxes.get(sandbox, SandboxTable.WORKER)] += charge;
                }
            }
        }
        return charged;
    }

    private static int activeTenants(final PlacementState state) {
        final FunctionTable functions = state.functions;
        final int[] active = new int[state.tenants.highWater()];
        for (int function = 0; function < functions.highWater(); function++) {
            if (functions.isLive(function) && functions.inUse(function) > 0) {
                active[functions.get(function, FunctionTable.TENANT)]++;
            }
        }
        int tenants = 0;
        for (int tenant = 0; tenant < active.length; tenant++) {
            if (state.tenants.isLive(tenant)) {
                equal(
                        "active functions",
                        tenant,
                        active[tenant],
                        state.tenants.get(tenant, TenantTable.ACTIVE_FUNCTIONS));
                tenants += active[tenant] > 0 ? 1 : 0;
            }
        }
        return tenants;
    }
}
