package io.berth.proof.simulate;

import io.berth.placement.ColdPlacementPolicy;
import io.berth.placement.state.SplitMix64;
import io.berth.wire.SplitMix;
import java.util.function.IntUnaryOperator;

/** Placement policies that exist only in the simulator, for comparison. */
final class ComparisonPolicies {
    private ComparisonPolicies() {}

    /**
     * Picks the worker with the least free memory that fits, and the earliest registered on a tie.
     */
    static final class PackPolicy implements ColdPlacementPolicy {
        @Override
        public int choose(final Fleet fleet, final SplitMix64 random) {
            if (fleet.nextThatFits(0, Fleet.ALL_ZONES) == NO_WORKER) {
                return NO_WORKER;
            }
            final int candidates = fleet.candidates();
            int fullest = NO_WORKER;
            for (int candidate = 0; candidate < candidates; candidate++) {
                if (fleet.fits(candidate)
                        && (fullest == NO_WORKER || isFuller(fleet, candidate, fullest))) {
                    fullest = candidate;
                }
            }
            return fullest;
        }

        private static boolean isFuller(final Fleet fleet, final int a, final int b) {
            final long freeA = fleet.freeMb(a);
            final long freeB = fleet.freeMb(b);
            return freeA != freeB ? freeA < freeB : fleet.worker(a) < fleet.worker(b);
        }
    }

    /** Picks uniformly at random among the workers on which the sandbox fits. */
    static final class RandomPolicy implements ColdPlacementPolicy {
        @Override
        public int choose(final Fleet fleet, final SplitMix64 random) {
            return choose(fleet, random::nextBelow);
        }

        /** {@code nextBelow} returns a random number from 0 up to, but excluding, its argument. */
        static int choose(final Fleet fleet, final IntUnaryOperator nextBelow) {
            if (fleet.nextThatFits(0, Fleet.ALL_ZONES) == NO_WORKER) {
                return NO_WORKER;
            }
            final int candidates = fleet.candidates();
            int chosen = NO_WORKER;
            int fitting = 0;
            for (int candidate = 0; candidate < candidates; candidate++) {
                // Reservoir sampling: the n-th worker that fits is chosen with probability 1/n.
                if (fleet.fits(candidate) && nextBelow.applyAsInt(++fitting) == 0) {
                    chosen = candidate;
                }
            }
            return chosen;
        }
    }

    /**
     * Picks the function's home worker by hash. If the sandbox does not fit there, probes all other
     * workers with a per-function stride, as OpenWhisk's sharding balancer does.
     */
    static final class HomeWorkerPolicy implements ColdPlacementPolicy {
        @Override
        public int choose(final Fleet fleet, final SplitMix64 random) {
            final int candidates = fleet.candidates();
            if (candidates == 0 || fleet.nextThatFits(0, Fleet.ALL_ZONES) == NO_WORKER) {
                return NO_WORKER;
            }
            final long hash = SplitMix.mix(fleet.function() + SplitMix.STEP);
            int candidate = (int) Long.remainderUnsigned(hash, candidates);
            final int step = step(hash >>> Integer.SIZE, candidates);
            for (int i = 0; i < candidates; i++) {
                if (fleet.fits(candidate)) {
                    return candidate;
                }
                candidate = (int) (((long) candidate + step) % candidates);
            }
            return NO_WORKER;
        }

        /** Returns a stride that is coprime with the number of workers, so it visits them all. */
        private static int step(final long hash, final int candidates) {
            int step = 1 + (int) (hash % candidates);
            while (greatestCommonDivisor(step, candidates) != 1) {
                step++;
            }
            return step;
        }

        private static int greatestCommonDivisor(final int a, final int b) {
            return b == 0 ? a : greatestCommonDivisor(b, a % b);
        }
    }
}
