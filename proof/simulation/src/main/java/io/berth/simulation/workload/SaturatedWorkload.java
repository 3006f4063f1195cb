package io.berth.simulation.workload;

import static io.berth.simulation.model.VirtualTime.MS;
import static io.berth.simulation.model.VirtualTime.SECOND;

import io.berth.placement.PlacementCommands.FunctionSettings;
import io.berth.placement.state.ClusterSettings;
import io.berth.placement.state.PolicySettings;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.simulation.model.SimulationRandom;

/** Short calls with generous limits and queues, so that CPU is the bottleneck. */
public final class SaturatedWorkload extends FullWorkload {
    public SaturatedWorkload(final SimulationRandom random) {
        super(random);
    }

    @Override
    public ClusterSettings cell() {
        return cell(64, 256, (int) random.between(1, 8)).with(s -> s.maxInvocations = 512);
    }

    @Override
    public PolicySettings policy() {
        final PolicySettings policy = super.policy();
        return random.perMille(200)
                ? policy
                : policy.with(
                        draft -> {
                            draft.scaleUpSize = 1_000;
                            draft.standingQueueNs = 5 * SECOND;
                        });
    }

    @Override
    public TenantLimits tenant() {
        return new TenantLimits(
                (int) random.between(8, 64),
                (int) random.between(1, 5),
                random.perMille(200) ? (int) random.between(8, 40) : 100_000);
    }

    @Override
    public FunctionSettings function(final String name) {
        final FunctionSettings settings =
                new FunctionSettings(
                        FunctionCatalog.tenantOf(name),
                        name,
                        SandboxKind.SYNTHETIC,
                        "",
                        random.between(300, 10_000) * MS,
                        random.between(1_000, 60_000) * MS,
                        random.between(5, 400) * MS,
                        (int) random.between(32, 128),
                        random.perMille(700)
                                ? FunctionSettings.NONE_RESERVED
                                : random.between(2, 12),
                        (int) random.between(8, 200));
        return with(
                settings,
                random.perMille(850) ? 0 : (int) random.between(1, 4),
                0,
                random.perMille(850) ? "" : "gpu");
    }

    @Override
    public Shape worker(final int number) {
        final Shape shape = super.worker(number);
        return new Shape(
                shape.memoryMb(),
                (int) random.between(2, random.perMille(300) ? 4 : 24),
                shape.labels());
    }
}
