package io.berth.placement;

import io.berth.placement.state.ClusterSettings;
import io.berth.placement.state.PolicySettings;
import io.berth.schemas.protocol.KeepAlivePolicy;
import io.berth.schemas.protocol.PlacementPolicy;
import io.berth.schemas.protocol.SandboxKind;
import java.util.Random;

/** Names, functions and policies that are small, so that each of them is met often. */
final class RandomSettings {
    private static final long MS = 1_000_000L;
    private static final String[] FUNCTION_LABELS = {
        "", "", "runtime/v1", "runtime/arm64,runtime/v2", "gpu", "ssd,gpu", "no one"
    };

    private final Random random;

    RandomSettings(final Random random) {
        this.random = random;
    }

    static ClusterSettings cell() {
        final ClusterSettings d = ClusterSettings.defaults(9, 3, 4);
        return d.with(
                s -> {
                    s.clientGraceNs = 3_000 * MS;
                    s.workerShortGraceNs = 1_000 * MS;
                    s.workerLongGraceNs = 4_000 * MS;
                    s.workerSilenceNs = 1_500 * MS;
                    s.leaseNs = 900 * MS;
                    s.placementExpiryNs = 500 * MS;
                    s.timeoutMarginNs = 1_000 * MS;
                    s.startTimeoutNs = 2_000 * MS;
                    s.tickNs = 500 * MS;
                    s.fastTickNs = 100 * MS;
                    s.tenantConcurrency = 6;
                    s.maxClients = 5;
                    s.maxRequestSlots = 16;
                    s.maxTenants = 3;
                    s.maxFunctions = 5;
                    s.maxWorkers = 4;
                    s.maxSandboxes = 24;
                    s.maxInvocations = 30;
                    s.maxStartsPerWorker = 2;
                    s.maxPayloadLength = 65_536;
                    s.featureLevel = 1;
                    s.bestOf = 2;
                    s.coldPolicy = 0;
                });
    }

    String functionName() {
        return "f" + random.nextInt(6);
    }

    String tenantName() {
        return "t" + random.nextInt(4);
    }

    PlacementCommands.FunctionSettings function() {
        final long reserved =
                random.nextInt(3) == 0
                        ? random.nextInt(5)
                        : PlacementCommands.FunctionSettings.NONE_RESERVED;
        return new PlacementCommands.FunctionSettings(
                tenantName(),
                functionName(),
                SandboxKind.SYNTHETIC,
                "",
                400 * MS,
                700 * MS,
                20 * MS,
                64 + 64 * random.nextInt(4),
                reserved,
                random.nextInt(8),
                random.nextInt(4) == 0 ? random.nextInt(4) : 0,
                random.nextInt(3) == 0 ? 1 + random.nextInt(6) : 0,
                FUNCTION_LABELS[random.nextInt(FUNCTION_LABELS.length)]);
    }

    /** Small numbers, so that each of them is met often. */
    PolicySettings policy() {
        final PlacementPolicy[] placements = {PlacementPolicy.HYBRID, PlacementPolicy.LEAST_LOADED};
        final KeepAlivePolicy[] keepAlives = {
            KeepAlivePolicy.FIXED, KeepAlivePolicy.HISTOGRAM, KeepAlivePolicy.GREEDY_DUAL
        };
        return new PolicySettings(
                placements[random.nextInt(placements.length)],
                keepAlives[random.nextInt(keepAlives.length)],
                1 + random.nextInt(4),
                random.nextInt(1_001),
                random.nextInt(4),
                1 + random.nextInt(12),
                (20 + random.nextInt(1_000)) * MS,
                1 + random.nextInt(4),
                (20 + random.nextInt(500)) * MS,
                32 + random.nextInt(300),
                (5 + random.nextInt(400)) * MS,
                1 + random.nextInt(4),
                (50 + random.nextInt(2_000)) * MS);
    }
}
