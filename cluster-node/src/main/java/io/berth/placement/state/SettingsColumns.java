package io.berth.placement.state;

import io.berth.schemas.protocol.KeepAlivePolicy;
import io.berth.schemas.protocol.PlacementPolicy;
import io.berth.schemas.snapshot.PolicyDecoder;
import io.berth.schemas.snapshot.PolicyEncoder;

/** Encodes, decodes and digests the cluster's settings and policy. */
public final class SettingsColumns {
    private SettingsColumns() {}

    static void write(final PolicySettings policy, final PolicyEncoder to) {
        to.scaleUpPeriodNs(policy.scaleUpPeriodNs());
        to.provisionPeriodNs(policy.provisionPeriodNs());
        to.standingQueueNs(policy.standingQueueNs());
        to.suspectNs(policy.suspectNs());
        to.unreservedFloor(policy.unreservedFloor());
        to.scaleUpSize(policy.scaleUpSize());
        to.provisionSize(policy.provisionSize());
        to.quantumMb(policy.quantumMb());
        to.highLoadPermille(policy.highLoadPermille());
        to.bestOf(policy.bestOf());
        to.suspectFailures(policy.suspectFailures());
        to.placement(policy.placement().value());
        to.keepAlive(policy.keepAlive().value());
    }

    static PolicySettings read(final PolicyDecoder from) {
        return new PolicySettings(
                PlacementPolicy.get((short) from.placement()),
                KeepAlivePolicy.get((short) from.keepAlive()),
                from.bestOf(),
                from.highLoadPermille(),
                from.unreservedFloor(),
                from.scaleUpSize(),
                from.scaleUpPeriodNs(),
                from.provisionSize(),
                from.provisionPeriodNs(),
                from.quantumMb(),
                from.standingQueueNs(),
                from.suspectFailures(),
                from.suspectNs());
    }

    public static void add(final StateDigest digest, final ClusterSettings s) {
        if (s == null) {
            digest.add(-1L);
            return;
        }
        digest.add(s.seed()).add(s.secretKeyHigh()).add(s.secretKeyLow());
        digest.add(s.clientGraceNs()).add(s.workerShortGraceNs()).add(s.workerLongGraceNs());
        digest.add(s.workerSilenceNs())
                .add(s.leaseNs())
                .add(s.placementExpiryNs())
                .add(s.timeoutMarginNs());
        digest.add(s.startTimeoutNs())
                .add(s.tickNs())
                .add(s.fastTickNs())
                .add(s.tenantConcurrency());
        digest.add(s.maxClients())
                .add(s.maxRequestSlots())
                .add(s.maxTenants())
                .add(s.maxFunctions());
        digest.add(s.maxWorkers())
                .add(s.maxSandboxes())
                .add(s.maxInvocations())
                .add(s.maxStartsPerWorker());
        digest.add(s.maxPayloadLength()).add(s.featureLevel()).add(s.bestOf()).add(s.coldPolicy());
    }

    public static void add(final StateDigest digest, final PolicySettings s) {
        if (s == null) {
            digest.add(-1L);
            return;
        }
        digest.add(s.placement() == null ? -1 : s.placement().value());
        digest.add(s.keepAlive() == null ? -1 : s.keepAlive().value());
        digest.add(s.bestOf()).add(s.highLoadPermille()).add(s.unreservedFloor());
        digest.add(s.scaleUpSize()).add(s.scaleUpPeriodNs());
        digest.add(s.provisionSize()).add(s.provisionPeriodNs());
        digest.add(s.quantumMb()).add(s.standingQueueNs());
        digest.add(s.suspectFailures()).add(s.suspectNs());
    }
}
