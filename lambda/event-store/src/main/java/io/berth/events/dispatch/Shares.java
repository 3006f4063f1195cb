package io.berth.events.dispatch;

import io.berth.requests.FunctionCapacity;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;

/** Keeps events within their share of each limit, so that the rest stays for synchronous calls. */
final class Shares {
    /** Whether a function may open another call. */
    enum Verdict {
        FITS,
        FULL,
        /**
         * It has no call open, so its tenant's other functions must leave it the memory that
         * becomes free.
         */
        CLAIMS_TENANT_MEMORY,
        /** The same, for all tenants. */
        CLAIMS_FLEET_MEMORY
    }

    /** A tenant's open calls, and its functions that wait for a turn. */
    static final class Tenant {
        final Queue<Lane> ready =
                new PriorityQueue<>(Comparator.comparingLong(lane -> lane.lastTurn));
        long lastTurn;
        int open;
        private long unreserved;
        private long usedMb;
    }

    private long usedMb;

    /** Changes a function's limits and its number of open calls. */
    void update(final Lane lane, final FunctionCapacity capacity, final int moreOpen) {
        count(lane, -1);
        lane.capacity = capacity;
        lane.open += moreOpen;
        count(lane, 1);
    }

    private void count(final Lane lane, final int sign) {
        lane.tenant.open += sign * lane.open;
        lane.tenant.unreserved += lane.capacity.reserved() < 0 ? sign * lane.open : 0;
        lane.tenant.usedMb += sign * lane.memoryMb(lane.open);
        usedMb += sign * lane.memoryMb(lane.open);
    }

    Verdict check(final Lane lane, final int percent) {
        final FunctionCapacity capacity = lane.capacity;
        if (capacity.reserved() == 0) {
            return Verdict.FITS; // the cluster refuses the call at once, which ends the event
        }
        final boolean isReserved = capacity.reserved() > 0;
        if ((isReserved ? lane.open : lane.tenant.unreserved)
                >= Math.max(
                        1,
                        (isReserved ? capacity.reserved() : capacity.unreserved())
                                * percent
                                / 100)) {
            return Verdict.FULL;
        }
        if (capacity.tenantMb() > 0
                && !fits(lane, lane.tenant.usedMb, capacity.tenantMb() * percent / 100)) {
            return lane.open == 0 ? Verdict.CLAIMS_TENANT_MEMORY : Verdict.FULL;
        }
        if (!fits(lane, usedMb, capacity.fleetMb() * percent / 100)) {
            return lane.open == 0 ? Verdict.CLAIMS_FLEET_MEMORY : Verdict.FULL;
        }
        return Verdict.FITS;
    }

    /** A function that is larger than the whole share gets one sandbox, once no other has any. */
    private static boolean fits(final Lane lane, final long takenMb, final long shareMb) {
        final long moreMb = lane.memoryMb(lane.open + 1) - lane.memoryMb(lane.open);
        return moreMb == 0 || takenMb + moreMb <= shareMb || takenMb == 0;
    }
}
