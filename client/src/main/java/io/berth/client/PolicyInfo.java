package io.berth.client;

/**
 * The cluster's current policy.
 *
 * @param settings the settings of {@link AdminClient#setPolicy}.
 * @param evacuatedZones a bit set in which bit z means that zone z is evacuated.
 * @param storage when snapshots are taken.
 * @param lease the workers' lease.
 * @param maxPayloadLength the payload limit in bytes.
 * @param outageNs the value set by {@link AdminClient#setOutage}.
 */
public record PolicyInfo(
        PolicySettings settings,
        long evacuatedZones,
        StorageSettings storage,
        Lease lease,
        Integer maxPayloadLength,
        Long outageNs) {
    /**
     * How long a worker keeps starting runs after it loses contact with the leader.
     *
     * @param leaseNs the value set by {@link AdminClient#setLease}.
     * @param shortestNs the initial lease, which workers without bookings always use.
     */
    public record Lease(long leaseNs, long shortestNs) {}

    /** Creates a policy without an outage policy. */
    public PolicyInfo(
            final PolicySettings settings,
            final long evacuatedZones,
            final StorageSettings storage,
            final Lease lease,
            final Integer maxPayloadLength) {
        this(settings, evacuatedZones, storage, lease, maxPayloadLength, null);
    }

    /** Creates a policy with only its settings and zones. */
    public PolicyInfo(final PolicySettings settings, final long evacuatedZones) {
        this(settings, evacuatedZones, null, null, null);
    }

    /** Whether the zone (0 to 63) is evacuated, so that no new calls are placed there. */
    public boolean isEvacuated(final int zone) {
        return (evacuatedZones >>> zone & 1) == 1;
    }
}
