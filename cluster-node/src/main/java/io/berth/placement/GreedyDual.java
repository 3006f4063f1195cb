package io.berth.placement;

import io.berth.placement.state.SandboxTable;

/**
 * Computes an idle sandbox's eviction priority (worth), {@code clock + uses × cost / size}, after
 * Fuerst and Sharma ("FaasCache: Keeping Serverless Computing Alive with Greedy-Dual Caching",
 * ASPLOS 2021). Cost is the start time and size is the memory. A worker's clock rises to the worth
 * of each evicted sandbox, so long-unused sandboxes fall behind.
 *
 * <p>Unlike the paper, uses are counted per sandbox, not per function: otherwise the leftovers of a
 * burst would outlive the only sandbox of a rare function. The cost is a moving average, and the
 * worth is fixed when the sandbox becomes idle. Values are saturating integers in {@value #SCALE} ×
 * microseconds ÷ megabytes.
 */
final class GreedyDual {
    /** Worth of a sandbox that provisioned concurrency holds: higher than any other. */
    static final long PROVISIONED = Long.MAX_VALUE;

    static final int SCALE = 64;
    static final int MAX_USES = (1 << SandboxTable.USES_BITS) - 1;
    static final long MAX_COST_US = 1L << 32;
    private static final long MAX_WORTH = PROVISIONED - 1;
    private static final long NS_PER_US = 1_000;

    private GreedyDual() {}

    /** Returns uses × cost / size, which is below 2^58. */
    static long value(final int uses, final long startNs, final int memoryMb) {
        final long costUs = startNs / NS_PER_US < MAX_COST_US ? startNs / NS_PER_US : MAX_COST_US;
        final long times = uses < MAX_USES ? uses : MAX_USES;
        return times * costUs * SCALE / memoryMb;
    }

    /** Returns clock + value, saturating just below {@link #PROVISIONED}. */
    static long worth(final long clock, final long value) {
        return clock < MAX_WORTH - value ? clock + value : MAX_WORTH;
    }

    /** Increments a use count, saturating at {@value #MAX_USES}. */
    static int oneMore(final int uses) {
        return uses < MAX_USES ? uses + 1 : MAX_USES;
    }

    /** Adds to a use count, saturating at {@value #MAX_USES}. */
    static int more(final int uses, final long more) {
        return more < MAX_USES - uses ? uses + (int) more : MAX_USES;
    }
}
