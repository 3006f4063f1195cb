package io.berth.simulation.workload;

import static io.berth.simulation.model.VirtualTime.MS;

import io.berth.placement.PlacementCommands.FunctionSettings;
import io.berth.placement.state.ClusterSettings;
import io.berth.placement.state.PolicySettings;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.simulation.model.SimulationRandom;

/** Generates random sizes, settings and limits. This base class uses no policy features. */
public class Workload {
    /** The capacity and labels that a worker announces. */
    public record Shape(int memoryMb, int maxSandboxes, String labels) {}

    /** The limits that an operator sets for a tenant. */
    public record TenantLimits(int concurrency, int weight, int maxQueued) {}

    protected SimulationRandom random;

    public Workload(final SimulationRandom random) {
        this.random = random;
    }

    /** Switches this workload to another random generator and returns it. */
    public final Workload drawingFrom(final SimulationRandom other) {
        random = other;
        return this;
    }

    /** Returns whether operators drain workers and change the policy. */
    public boolean isTouched() {
        return false;
    }

    public ClusterSettings cell() {
        return cell(8, random.perMille(200) ? 6 : 64, (int) random.between(1, 6));
    }

    public final ClusterSettings cell(
            final int tenantConcurrency, final int maxSandboxes, final int maxStarts) {
        final ClusterSettings d =
                ClusterSettings.defaults(random.nextLong(), random.nextLong(), random.nextLong());
        return d.with(
                s -> {
                    s.tenantConcurrency = tenantConcurrency;
                    s.maxClients = 64;
                    s.maxRequestSlots = 1_024;
                    s.maxTenants = 16;
                    s.maxFunctions = 16;
                    s.maxWorkers = 16;
                    s.maxSandboxes = maxSandboxes;
                    s.maxInvocations = random.perMille(200) ? 10 : 512;
                    s.maxStartsPerWorker = maxStarts;
                    s.bestOf = (int) random.between(1, 4);
                });
    }

    /** Returns a policy under which the limits of this workload are accepted. */
    public PolicySettings policy() {
        return PolicySettings.defaults((int) random.between(1, 4))
                .with(draft -> draft.unreservedFloor = 0);
    }

    public TenantLimits tenant() {
        return new TenantLimits((int) random.between(0, 8), 1, 100_000);
    }

    /** Returns random function settings with limits that are often reached. */
    public FunctionSettings function(final String name) {
        return new FunctionSettings(
                FunctionCatalog.tenantOf(name),
                name,
                SandboxKind.SYNTHETIC,
                "",
                random.between(200, 5_000) * MS,
                random.perMille(300)
                        ? random.between(100, 1_000) * MS
                        : random.between(1_000, 60_000) * MS,
                random.between(5, 1_500) * MS,
                (int) random.between(32, 400),
                random.perMille(600) ? FunctionSettings.NONE_RESERVED : random.between(0, 4),
                random.perMille(100) ? 0 : (int) random.between(1, 15));
    }

    /** Returns a copy with the given provisioned concurrency, scale-up size and labels. */
    public static FunctionSettings with(
            final FunctionSettings f,
            final int provisioned,
            final int scaleUpSize,
            final String labels) {
        return new FunctionSettings(
                f.tenant(),
                f.name(),
                f.kind(),
                f.code(),
                f.timeoutNs(),
                f.keepAliveNs(),
                f.expectedStartUpNs(),
                f.memoryMb(),
                f.reservedConcurrency(),
                f.maxQueued(),
                provisioned,
                scaleUpSize,
                labels);
    }

    /** Gives most functions a sandbox kind whose start needs CPU. */
    public FunctionSettings withAnyKind(final FunctionSettings f) {
        return random.perMille(200)
                ? f
                : as(random.perMille(800) ? SandboxKind.PROCESS : SandboxKind.HANDLER, f);
    }

    public static FunctionSettings as(final SandboxKind kind, final FunctionSettings f) {
        return new FunctionSettings(
                f.tenant(),
                f.name(),
                kind,
                kind == SandboxKind.PROCESS ? "0".repeat(64) : "f.jar#F",
                f.timeoutNs(),
                f.keepAliveNs(),
                f.expectedStartUpNs(),
                f.memoryMb(),
                f.reservedConcurrency(),
                f.maxQueued(),
                f.provisionedConcurrency(),
                f.scaleUpSize(),
                f.labels());
    }

    /** Returns a random capacity for a worker process that is starting. */
    public Shape worker(final int number) {
        return new Shape((int) random.between(400, 1_600), (int) random.between(2, 8), "");
    }
}
