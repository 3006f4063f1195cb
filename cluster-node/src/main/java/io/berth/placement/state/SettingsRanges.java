package io.berth.placement.state;

/** Validates the ranges of a cluster's settings. */
public final class SettingsRanges {
    private static final int MAX_CLIENTS = 1 << 20;
    private static final int MAX_STARTS = 1 << 16;
    private static final int MAX_PAYLOAD = 64 << 20;
    private static final int MAX_BEST_OF = 64;
    private static final int MAX_FEATURE_LEVEL = 0xFFFF;
    private static final long MAX_TICK_NS = 500_000_000L;
    private static final int PER_CENT = 100;
    private static final int LEASE_PER_CENT_OF_GRACE = 99;

    private SettingsRanges() {}

    public static boolean areValid(final ClusterSettings s) {
        return s != null && areDurationsValid(s) && doDurationsFit(s) && areBoundsValid(s);
    }

    /**
     * Checks the durations against each other. A lease must expire before the grace, or a worker
     * could start a call already reported LOST (rule 24). Slower ticks would slow cluster time
     * (rule 7). The timeout margin must cover one forward jump of the leader's clock (rule 26).
     */
    private static boolean doDurationsFit(final ClusterSettings s) {
        return s.leaseNs() < s.workerShortGraceNs() / PER_CENT * LEASE_PER_CENT_OF_GRACE
                && s.workerShortGraceNs() <= s.workerLongGraceNs()
                && s.fastTickNs() <= s.tickNs()
                && s.tickNs() <= MAX_TICK_NS
                && s.timeoutMarginNs() >= ClusterTime.MAX_STEP_NS;
    }

    private static boolean areDurationsValid(final ClusterSettings s) {
        return Limits.isDuration(s.clientGraceNs())
                && Limits.isDuration(s.workerShortGraceNs())
                && Limits.isDuration(s.workerLongGraceNs())
                && Limits.isDuration(s.workerSilenceNs())
                && Limits.isDuration(s.leaseNs())
                && Limits.isDuration(s.placementExpiryNs())
                && Limits.isDuration(s.timeoutMarginNs())
                && Limits.isDuration(s.startTimeoutNs())
                && Limits.isDuration(s.tickNs())
                && Limits.isDuration(s.fastTickNs());
    }

    private static boolean areBoundsValid(final ClusterSettings s) {
        return s.tenantConcurrency() >= 0
                && Limits.isIn(s.maxClients(), 1, MAX_CLIENTS)
                && Limits.isIn(s.maxRequestSlots(), 1, ClusterIds.MAX_INDICES)
                && Limits.isIn(s.maxTenants(), 1, ClusterIds.MAX_INDICES)
                && Limits.isIn(s.maxFunctions(), 1, ClusterIds.MAX_INDICES)
                && Limits.isIn(s.maxWorkers(), 1, ClusterIds.MAX_INDICES)
                && Limits.isIn(s.maxSandboxes(), 1, ClusterIds.MAX_INDICES)
                && Limits.isIn(s.maxInvocations(), 1, ClusterIds.MAX_INDICES)
                && Limits.isIn(s.maxStartsPerWorker(), 1, MAX_STARTS)
                && Limits.isIn(s.maxPayloadLength(), 0, MAX_PAYLOAD)
                && Limits.isIn(s.featureLevel(), 1, MAX_FEATURE_LEVEL)
                && Limits.isIn(s.bestOf(), 1, MAX_BEST_OF)
                && s.coldPolicy() == 0;
    }
}
