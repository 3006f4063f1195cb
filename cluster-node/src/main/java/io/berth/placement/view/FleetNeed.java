package io.berth.placement.view;

/**
 * How many workers of the fleet's mean size the demand needs, with headroom. The formula is in
 * docs/lambda/operate/autoscaling.md.
 *
 * @param forMemory the workers that hold the sandboxes, in thousandths.
 * @param forCpu the workers that run the calls and starts, in thousandths.
 */
public record FleetNeed(long forMemory, long forCpu) {
    /** One worker, in thousandths. */
    public static final int ONE = 1_000;

    /** The value without any worker whose size is known, and from a node before release 0.5. */
    public static final FleetNeed UNKNOWN = new FleetNeed(0, 0);

    /** Returns whole workers. A fleet needs one, because without any it rejects calls unseen. */
    public long workers() {
        return Math.max(1, (Math.max(forMemory, forCpu) + ONE - 1) / ONE);
    }
}
