package io.berth.client.loans;

/**
 * What the requests of one borrower have in common (rule 77).
 *
 * @param function {@code tenant/function}.
 * @param team empty unless the pool has teams.
 * @param model empty unless the pool's servers list models.
 */
public record PoolLane(String function, String team, String model) {
    /** Returns the lane of requests without a team or a model. */
    public static PoolLane of(final String function) {
        return new PoolLane(function, "", "");
    }
}
