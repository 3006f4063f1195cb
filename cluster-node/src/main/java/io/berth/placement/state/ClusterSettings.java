package io.berth.placement.state;

import io.berth.wire.Drafts;
import java.util.function.Consumer;

/**
 * A cluster's settings, set once through the Raft log so that all nodes agree (rule 33). Table
 * bounds are numbers of records.
 */
public record ClusterSettings(
        long seed,
        long secretKeyHigh,
        long secretKeyLow,
        long clientGraceNs,
        long workerShortGraceNs,
        long workerLongGraceNs,
        long workerSilenceNs,
        long leaseNs,
        long placementExpiryNs,
        long timeoutMarginNs,
        long startTimeoutNs,
        long tickNs,
        long fastTickNs,
        int tenantConcurrency,
        int maxClients,
        int maxRequestSlots,
        int maxTenants,
        int maxFunctions,
        int maxWorkers,
        int maxSandboxes,
        int maxInvocations,
        int maxStartsPerWorker,
        int maxPayloadLength,
        int featureLevel,
        int bestOf,
        int coldPolicy) {
    private static final long MS = 1_000_000L;

    /** Defaults of version 1, with the given seed and key. */
    public static ClusterSettings defaults(
            final long seed, final long secretKeyHigh, final long secretKeyLow) {
        final Draft draft = new Draft();
        draft.seed = seed;
        draft.secretKeyHigh = secretKeyHigh;
        draft.secretKeyLow = secretKeyLow;
        return Drafts.record(ClusterSettings.class, draft);
    }

    /** Returns a copy with the given changes applied. */
    public ClusterSettings with(final Consumer<Draft> change) {
        return Drafts.changed(this, new Draft(), change);
    }

    /** A mutable copy of the settings, initialised with the defaults. */
    public static final class Draft {
        public long seed;
        public long secretKeyHigh;
        public long secretKeyLow;
        public long clientGraceNs = 10_000 * MS;
        public long workerShortGraceNs = 3_000 * MS;
        public long workerLongGraceNs = 30_000 * MS;
        public long workerSilenceNs = 2_500 * MS;
        public long leaseNs = 2_500 * MS;
        public long placementExpiryNs = 2_000 * MS;
        public long timeoutMarginNs = 2_000 * MS;
        public long startTimeoutNs = 10_000 * MS;
        public long tickNs = 500 * MS;
        public long fastTickNs = 100 * MS;
        public int tenantConcurrency = 1_000;
        public int maxClients = 4_096;
        public int maxRequestSlots = 262_144;
        public int maxTenants = 10_000;
        public int maxFunctions = 100_000;
        public int maxWorkers = 10_000;
        public int maxSandboxes = 1_000_000;
        public int maxInvocations = 100_000;
        public int maxStartsPerWorker = 16;
        public int maxPayloadLength = 65_536;
        public int featureLevel = 1;
        public int bestOf = 4;
        public int coldPolicy = 0;
    }
}
