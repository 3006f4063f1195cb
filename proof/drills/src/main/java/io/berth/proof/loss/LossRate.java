package io.berth.proof.loss;

/**
 * How much of a stream is lost and reordered.
 *
 * @param reorderPerMille datagrams per thousand that are delayed until the next has passed.
 * @param burst the number of consecutive datagrams that each loss drops.
 */
public record LossRate(int dropPerMille, int reorderPerMille, int burst) {
    /** Everything arrives in order. */
    public static final LossRate NONE = new LossRate(0, 0, 1);
}
