package io.berth.placement;

import io.berth.placement.state.CapacityIndex;
import io.berth.placement.state.SplitMix64;

/**
 * Decides which worker gets a new sandbox. A policy is a pure function of the fleet and the
 * generator.
 */
public interface ColdPlacementPolicy {
    /** The result when no worker fits. */
    int NO_WORKER = -1;

    /** Returns the chosen worker's position among the candidates, or {@link #NO_WORKER}. */
    int choose(Fleet fleet, SplitMix64 random);

    /** A policy's view of the workers that accept placements, for one sandbox start. */
    interface Fleet {
        /** The mask of all zones. Bit z of a zone mask stands for zone z, 0 to 63. */
        long ALL_ZONES = CapacityIndex.ALL_ZONES;

        /** Returns the function's index, which is stable for the function's lifetime. */
        int function();

        /** Returns the number of workers that accept placements. Their positions start at 0. */
        int candidates();

        /**
         * Returns whether the candidate has the memory, sandbox capacity, start slots and labels
         * for the sandbox. A worker where starts have failed is skipped if another worker fits.
         */
        boolean fits(int candidate);

        long freeMb(int candidate);

        /** Returns the number of this function's sandboxes on the candidate. */
        int sameFunction(int candidate);

        /** Returns the number of this function's sandboxes in the candidate's zone. */
        int sameFunctionInZone(int candidate);

        /** Returns the memory in use on all candidates, in thousandths of their capacity. */
        int loadPermille();

        /** Returns whether the start is for an invocation that requests a zone. */
        boolean isZoneAsked();

        /** Returns the candidate's zone, 0 to 63. */
        int zone(int candidate);

        /** Returns the requested zone as a mask, or {@link #ALL_ZONES} if none was requested. */
        long askedZones();

        /** Returns a mask that includes at least the zones of all candidates. */
        default long zones() {
            long zones = 0;
            for (int i = 0; i < candidates(); i++) {
                zones |= 1L << zone(i);
            }
            return zones;
        }

        /**
         * Returns the first fitting candidate in these zones, searching from {@code from} and
         * wrapping around, or {@link #NO_WORKER}.
         */
        default int nextThatFits(final int from, final long zones) {
            final int candidates = candidates();
            for (int i = 0; i < candidates; i++) {
                final int candidate = from + i < candidates ? from + i : from + i - candidates;
                if ((1L << zone(candidate) & zones) != 0 && fits(candidate)) {
                    return candidate;
                }
            }
            return NO_WORKER;
        }

        /** Returns the first fitting candidate with the most free memory in these zones, or -1. */
        default int emptiest(final long zones) {
            int best = NO_WORKER;
            for (int i = 0; i < candidates(); i++) {
                if ((1L << zone(i) & zones) != 0
                        && fits(i)
                        && (best == NO_WORKER || freeMb(i) > freeMb(best))) {
                    best = i;
                }
            }
            return best;
        }

        /** Returns the candidate's worker index, which serves as a tie-breaker. */
        int worker(int candidate);
    }
}
