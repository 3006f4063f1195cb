package io.berth.placement;

import io.berth.placement.state.SplitMix64;

/** Picks the fitting worker with the most free memory, in the requested zone if possible. */
final class LeastLoadedPolicy implements ColdPlacementPolicy {
    @Override
    public int choose(final Fleet fleet, final SplitMix64 random) {
        final long asked = fleet.askedZones();
        final int inZone = asked == Fleet.ALL_ZONES ? NO_WORKER : fleet.emptiest(asked);
        return inZone != NO_WORKER ? inZone : fleet.emptiest(Fleet.ALL_ZONES);
    }
}
