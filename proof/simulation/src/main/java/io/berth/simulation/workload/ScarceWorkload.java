package io.berth.simulation.workload;

import static io.berth.simulation.model.VirtualTime.MS;
import static io.berth.simulation.model.VirtualTime.SECOND;

import io.berth.placement.PlacementCommands.FunctionSettings;
import io.berth.placement.state.ClusterSettings;
import io.berth.placement.state.PolicySettings;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.simulation.model.SimulationRandom;

/** A workload in which worker memory is the only bottleneck, and every tenant wants more. */
final class ScarceWorkload extends Workload {
    private final int quantumMb;
    private final int[] weights = new int[FunctionCatalog.TENANTS];
    private final int memoryMb;
    private int next;

    ScarceWorkload(final SimulationRandom random) {
        super(random);
        memoryMb = (int) random.between(40, 200);
        quantumMb = (int) random.between(8, 200);
        for (int i = 0; i < weights.length; i++) {
            weights[i] = (int) random.between(1, 4);
        }
    }

    @Override
    public ClusterSettings cell() {
        final ClusterSettings c = cell(1_000, 64, 16);
        return c.with(s -> s.maxInvocations = 512);
    }

    @Override
    public PolicySettings policy() {
        return super.policy()
                .with(
                        draft -> {
                            draft.unreservedFloor = 0;
                            draft.scaleUpSize = 100_000;
                            draft.scaleUpPeriodNs = SECOND;
                            draft.quantumMb = quantumMb;
                            draft.standingQueueNs = 60 * SECOND;
                        });
    }

    /** Returns the limits of the tenants in rotation; each tenant keeps its weight. */
    @Override
    public TenantLimits tenant() {
        return new TenantLimits(1_000, weights[next++ % weights.length], 100_000);
    }

    @Override
    public FunctionSettings function(final String name) {
        return new FunctionSettings(
                FunctionCatalog.tenantOf(name),
                name,
                SandboxKind.SYNTHETIC,
                "",
                5 * SECOND,
                60 * SECOND,
                random.between(5, 50) * MS,
                memoryMb,
                FunctionSettings.NONE_RESERVED,
                1_000);
    }

    /** Keeps sandboxes synthetic, since fairness is not guaranteed when start slots run short. */
    @Override
    public FunctionSettings withAnyKind(final FunctionSettings settings) {
        return settings;
    }

    @Override
    public Shape worker(final int number) {
        return new Shape((int) random.between(300, 800), 64, "");
    }
}
