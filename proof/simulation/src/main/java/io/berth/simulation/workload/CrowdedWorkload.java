package io.berth.simulation.workload;

import static io.berth.simulation.model.VirtualTime.MS;
import static io.berth.simulation.model.VirtualTime.SECOND;

import io.berth.placement.PlacementCommands.FunctionSettings;
import io.berth.placement.state.ClusterSettings;
import io.berth.placement.state.PolicySettings;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.simulation.model.SimulationRandom;

/** Small functions, hundreds of them provisioned, on a few workers that hold them all. */
final class CrowdedWorkload extends FullWorkload {
    private static final int TENANT_CONCURRENCY = 600;

    CrowdedWorkload(final SimulationRandom random) {
        super(random);
    }

    @Override
    public ClusterSettings cell() {
        return cell(TENANT_CONCURRENCY, 2_048, (int) random.between(16, 100));
    }

    @Override
    public PolicySettings policy() {
        return super.policy()
                .with(
                        draft -> {
                            draft.scaleUpSize = (int) random.between(50, 1_000);
                            draft.scaleUpPeriodNs = 10 * SECOND;
                            draft.provisionSize = (int) random.between(50, 400);
                            draft.provisionPeriodNs = SECOND;
                        });
    }

    @Override
    public TenantLimits tenant() {
        return new TenantLimits(
                TENANT_CONCURRENCY + random.below(100), (int) random.between(1, 5), 100_000);
    }

    @Override
    public FunctionSettings function(final String name) {
        final FunctionSettings settings =
                new FunctionSettings(
                        FunctionCatalog.tenantOf(name),
                        name,
                        SandboxKind.SYNTHETIC,
                        "",
                        random.between(200, 5_000) * MS,
                        random.between(1_000, 60_000) * MS,
                        random.between(5, 300) * MS,
                        (int) random.between(1, 6),
                        FunctionSettings.NONE_RESERVED,
                        (int) random.between(1, 50));
        return with(settings, random.perMille(400) ? 0 : (int) random.between(40, 250), 0, "");
    }

    @Override
    public Shape worker(final int number) {
        return number < 2
                ? new Shape(4_096, (int) random.between(200, 500), "")
                : super.worker(number);
    }
}
