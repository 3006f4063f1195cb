package io.berth.client;

/**
 * The policy in force.
 *
 * @param settings what {@link AdminClient#setPolicy} sets.
 * @param evacuatedZones bit z: zone z is evacuated.
 * @param storage null: the cell is below feature level 2.
 * @param lease null: the same.
 * @param maxPayloadLength bytes; null: the same.
 */
public record PolicyInfo(
        PolicySettings settings,
        long evacuatedZones,
        StorageSettings storage,
        Lease lease,
        Integer maxPayloadLength) {
    /**
     * How long a worker that hears no leader goes on beginning runs.
     *
     * @param leaseNs what {@link AdminClient#setLease} sets.
     * @param shortestNs what the cell began with; workers that take no bookings always have this.
     */
    public record Lease(long leaseNs, long shortestNs) {}

    /** One of a cell below feature level 2. */
    public PolicyInfo(final PolicySettings settings, final long evacuatedZones) {
        this(settings, evacuatedZones, null, null, null);
    }

    /**
     * @param zone 0 to 63.
     * @return whether nothing new is placed there.
     */
    public boolean isEvacuated(final int zone) {
        return (evacuatedZones >>> zone & 1) == 1;
    }
}
