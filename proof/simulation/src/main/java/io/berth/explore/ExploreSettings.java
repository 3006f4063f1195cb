package io.berth.explore;

/**
 * Limits of an exploration.
 *
 * @param depth maximum path length.
 * @param maxStates number of distinct states at which no new depth is started; at twice this number
 *     the current depth is abandoned.
 * @param runOutOneIn one in this many distinct states gets a {@link RunOut}; 0 for none.
 * @param copyOneIn in one of this many states, a copy of the state machine is loaded from a
 *     snapshot and must behave identically on the next choice; 0 for none.
 */
public record ExploreSettings(
        int depth,
        long maxStates,
        double maxSeconds,
        int threads,
        int runOutOneIn,
        int copyOneIn) {}
