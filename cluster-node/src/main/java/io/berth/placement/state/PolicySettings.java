package io.berth.placement.state;

import io.berth.schemas.protocol.KeepAlivePolicy;
import io.berth.schemas.protocol.PlacementPolicy;
import io.berth.wire.Drafts;
import java.util.function.Consumer;

/**
 * The placement policy, which can be changed at run time through the Raft log.
 *
 * @param bestOf number of workers sampled for a start, 1 to 64.
 * @param highLoadPermille fleet load from which {@code HYBRID} spreads sandboxes, 0 to 1000.
 * @param unreservedFloor concurrency that each tenant must leave unreserved, at least 0.
 * @param scaleUpSize default on-demand starts per function and period, 1 to 1,000,000.
 * @param scaleUpPeriodNs 1 ms to 1 h.
 * @param provisionSize provisioning starts per function and period, 1 to 1,000,000.
 * @param provisionPeriodNs 1 ms to 1 h.
 * @param quantumMb round-robin credit per round for a tenant of weight 1, 1 to 1,048,576.
 * @param standingQueueNs wait after which a queue is served newest first, 1 ms to 24 h.
 * @param suspectFailures consecutive failed starts that make a worker suspect, 1 to 255.
 * @param suspectNs how long a suspect worker is avoided, 1 ms to 24 h.
 */
public record PolicySettings(
        PlacementPolicy placement,
        KeepAlivePolicy keepAlive,
        int bestOf,
        int highLoadPermille,
        int unreservedFloor,
        int scaleUpSize,
        long scaleUpPeriodNs,
        int provisionSize,
        long provisionPeriodNs,
        int quantumMb,
        long standingQueueNs,
        int suspectFailures,
        long suspectNs) {
    private static final long SECOND_NS = 1_000_000_000L;
    private static final int MAX_PERMILLE = 1000;
    private static final int MAX_STARTS = 1_000_000;
    private static final int MAX_QUANTUM_MB = 1 << 20;
    private static final int MAX_BEST_OF = 64;
    private static final int MAX_FAILURES = 255;

    /** Returns the policy of a new cluster. */
    public static PolicySettings defaults(final int bestOf) {
        final Draft draft = new Draft();
        draft.bestOf = bestOf;
        return Drafts.record(PolicySettings.class, draft);
    }

    /** Returns a copy with the given changes applied. */
    public PolicySettings with(final Consumer<Draft> change) {
        return Drafts.changed(this, new Draft(), change);
    }

    /** Returns whether every value is within its range. */
    public boolean isValid() {
        return placement != null
                && placement != PlacementPolicy.NULL_VAL
                && placement != PlacementPolicy.SBE_UNKNOWN
                && keepAlive != null
                && keepAlive != KeepAlivePolicy.NULL_VAL
                && keepAlive != KeepAlivePolicy.SBE_UNKNOWN
                && Limits.isIn(bestOf, 1, MAX_BEST_OF)
                && Limits.isIn(highLoadPermille, 0, MAX_PERMILLE)
                && unreservedFloor >= 0
                && Limits.isIn(scaleUpSize, 1, MAX_STARTS)
                && Limits.isPeriod(scaleUpPeriodNs)
                && Limits.isIn(provisionSize, 1, MAX_STARTS)
                && Limits.isPeriod(provisionPeriodNs)
                && Limits.isIn(quantumMb, 1, MAX_QUANTUM_MB)
                && Limits.isDuration(standingQueueNs)
                && Limits.isIn(suspectFailures, 1, MAX_FAILURES)
                && Limits.isDuration(suspectNs);
    }

    /** A mutable copy of the policy, initialised with the defaults. */
    public static final class Draft {
        public PlacementPolicy placement = PlacementPolicy.HYBRID;
        public KeepAlivePolicy keepAlive = KeepAlivePolicy.FIXED;
        public int bestOf;
        public int highLoadPermille = 700;
        public int unreservedFloor = 100;
        public int scaleUpSize = 1_000;
        public long scaleUpPeriodNs = 10 * SECOND_NS;
        public int provisionSize = 100;
        public long provisionPeriodNs = SECOND_NS;
        public int quantumMb = 512;
        public long standingQueueNs = 5 * SECOND_NS;
        public int suspectFailures = 3;
        public long suspectNs = 60 * SECOND_NS;
    }
}
