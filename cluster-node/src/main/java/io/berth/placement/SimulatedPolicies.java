package io.berth.placement;

/**
 * Replacement policies that only the day simulator uses, for comparison. They are not part of the
 * replicated state, so a real cluster must not use them.
 *
 * @param placement chooses the worker for a new sandbox, or null for the cluster's policy.
 * @param evictsLeastRecentlyUsed whether to evict by LRU instead of {@link GreedyDual}.
 */
public record SimulatedPolicies(ColdPlacementPolicy placement, boolean evictsLeastRecentlyUsed) {
    /** No replacements: the cluster's own policies apply. */
    public static final SimulatedPolicies NONE = new SimulatedPolicies(null, false);
}
