package io.berth.client;

import io.berth.schemas.protocol.KeepAlivePolicy;
import io.berth.schemas.protocol.PlacementPolicy;
import io.berth.wire.Drafts;
import java.util.function.Consumer;

/**
 * The policy that operators may change at run time. All nodes apply a change at the same Raft log
 * entry. Durations are in nanoseconds.
 *
 * @param placement how a worker is chosen.
 * @param keepAlive how long an idle sandbox is kept.
 * @param bestOf the number of workers sampled for a new sandbox, 1 to 64.
 * @param highLoadPermille the overall load from which HYBRID prefers the least loaded worker, 0 to
 *     1000.
 * @param unreservedFloor the part of a tenant's concurrency that cannot be reserved.
 * @param scaleUpSize sandboxes that a function may start in a period, 1 to 1,000,000.
 * @param scaleUpPeriodNs 1 ms to 1 h.
 * @param provisionSize provisioned sandboxes started per function and period, 1 to 1,000,000.
 * @param provisionPeriodNs 1 ms to 1 h.
 * @param quantumMb the freed memory that a tenant of weight 1 may take in a round, 1 to 1,048,576.
 * @param standingQueueNs once a call has waited this long, its queue is served newest first until
 *     it is empty; 1 ms to 24 h.
 * @param suspectFailures consecutive failed starts that make a worker suspect, 1 to 255.
 * @param suspectNs how long a suspect worker is avoided, 1 ms to 24 h.
 */
public record PolicySettings(
        PlacementPolicy placement,
        KeepAlivePolicy keepAlive,
        int bestOf,
        int highLoadPermille,
        long unreservedFloor,
        long scaleUpSize,
        long scaleUpPeriodNs,
        long provisionSize,
        long provisionPeriodNs,
        long quantumMb,
        long standingQueueNs,
        int suspectFailures,
        long suspectNs) {
    public PolicySettings withPlacement(final PlacementPolicy value) {
        return with(draft -> draft.placement = value);
    }

    public PolicySettings withKeepAlive(final KeepAlivePolicy value) {
        return with(draft -> draft.keepAlive = value);
    }

    public PolicySettings withBestOf(final int value) {
        return with(draft -> draft.bestOf = value);
    }

    public PolicySettings withHighLoadPermille(final int value) {
        return with(draft -> draft.highLoadPermille = value);
    }

    public PolicySettings withUnreservedFloor(final long value) {
        return with(draft -> draft.unreservedFloor = value);
    }

    public PolicySettings withScaleUpSize(final long value) {
        return with(draft -> draft.scaleUpSize = value);
    }

    public PolicySettings withScaleUpPeriodNs(final long value) {
        return with(draft -> draft.scaleUpPeriodNs = value);
    }

    public PolicySettings withProvisionSize(final long value) {
        return with(draft -> draft.provisionSize = value);
    }

    public PolicySettings withProvisionPeriodNs(final long value) {
        return with(draft -> draft.provisionPeriodNs = value);
    }

    public PolicySettings withQuantumMb(final long value) {
        return with(draft -> draft.quantumMb = value);
    }

    public PolicySettings withStandingQueueNs(final long value) {
        return with(draft -> draft.standingQueueNs = value);
    }

    public PolicySettings withSuspectFailures(final int value) {
        return with(draft -> draft.suspectFailures = value);
    }

    public PolicySettings withSuspectNs(final long value) {
        return with(draft -> draft.suspectNs = value);
    }

    /** Returns a copy with the given change applied. */
    public PolicySettings with(final Consumer<Draft> change) {
        return Drafts.changed(this, new Draft(), change);
    }

    /** A mutable copy of the settings. */
    public static final class Draft {
        public PlacementPolicy placement;
        public KeepAlivePolicy keepAlive;
        public int bestOf;
        public int highLoadPermille;
        public long unreservedFloor;
        public long scaleUpSize;
        public long scaleUpPeriodNs;
        public long provisionSize;
        public long provisionPeriodNs;
        public long quantumMb;
        public long standingQueueNs;
        public int suspectFailures;
        public long suspectNs;
    }
}
