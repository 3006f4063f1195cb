package io.berth.front.access;

import io.berth.client.protocol.LeaderContact;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Decides how long a front end may use its copy of the cluster's access keys. Only the leader's
 * pulses extend that time. They pass through the Raft log and name the last change, so a lagging
 * node or a deposed leader cannot. Thread-safe.
 */
public final class AccessLease {
    /** Keys outlast an election even if the outage policy is off. */
    private static final long SHORTEST_NS = TimeUnit.SECONDS.toNanos(30);

    /** A pulse that is this much newer than the copy covers all that the copy has. */
    private static final long SETTLED_NS = TimeUnit.SECONDS.toNanos(10);

    private final LongSupplier clock;
    private long epoch = -1;
    private long position;
    private long copiedNs;
    private volatile long endNs;

    public AccessLease(final LongSupplier clock) {
        this.clock = clock;
        endNs = clock.getAsLong();
    }

    public boolean isValid() {
        return clock.getAsLong() - endNs < 0;
    }

    /**
     * Returns the log position that the next copy must have. It falls only if the cluster has lost
     * a part of its log.
     */
    public synchronized long neededPosition(final LeaderContact contact) {
        return contact.cellEpoch() == epoch && contact.heardNs() - copiedNs < SETTLED_NS
                ? Math.max(position, contact.lastChange())
                : contact.lastChange();
    }

    /** Records that a copy is in force, which was requested after this contact. */
    public synchronized void onCopy(final LeaderContact contact, final long copiedPosition) {
        epoch = contact.cellEpoch();
        position = copiedPosition;
        copiedNs = clock.getAsLong();
        onContact(contact);
    }

    /** Renews the lease if the copy has every change that the leader knew of. */
    public synchronized void onContact(final LeaderContact contact) {
        if (contact.cellEpoch() == epoch && contact.lastChange() <= position) {
            endNs = contact.heardNs() + Math.max(SHORTEST_NS, contact.outageNs());
        }
    }
}
