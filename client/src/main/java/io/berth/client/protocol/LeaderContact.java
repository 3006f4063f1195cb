package io.berth.client.protocol;

/**
 * What a client with standing bookings has last heard from a leader.
 *
 * @param heardNs when the leader's last pulse arrived, on the client's monotonic clock.
 * @param generation grows whenever the cluster's configuration may have changed.
 * @param outageNs the outage policy, which is 0 if it is off or not known.
 * @param cellEpoch the cluster epoch, which is 0 before the first pulse.
 * @param lastChange a log position that includes every change of the configuration before the
 *     pulse.
 */
public record LeaderContact(
        long heardNs, long generation, long outageNs, long cellEpoch, long lastChange) {
    /** The value before the first pulse. */
    public static final LeaderContact NONE = new LeaderContact(0, 0, 0);

    /** Creates a contact that says nothing about the log. */
    public LeaderContact(final long heardNs, final long generation, final long outageNs) {
        this(heardNs, generation, outageNs, 0, 0);
    }

    /** Whether the policy still allows serving from what was known at the last contact. */
    public boolean isWithinPolicy(final long nowNs) {
        return outageNs > 0 && nowNs - heardNs < outageNs;
    }
}
