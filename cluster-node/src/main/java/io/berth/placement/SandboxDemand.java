package io.berth.placement;

import static io.berth.placement.state.RecordTable.NONE;

import io.berth.migration.LevelRule;
import io.berth.placement.state.FunctionTable;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.SandboxTable;

/**
 * Computes how many sandboxes a function should start: enough for the queued calls that its limits
 * allow, minus those already starting or expected to become free before a start would finish.
 */
final class SandboxDemand {
    private static final int MAX_BUSY_LOOKED_AT = 16;

    /** Expected time for a worker to respond to a recall. */
    private static final long RECALL_NS = 50_000_000L;

    private final PlacementCore core;
    private final PlacementState state;
    private final FunctionTable functions;
    private final SandboxTable sandboxes;
    private long soonestFreeNs;

    SandboxDemand(final PlacementCore core) {
        this.core = core;
        this.state = core.state;
        this.functions = state.functions;
        this.sandboxes = state.sandboxes;
    }

    /** Returns whether the tenant's other functions leave too few slots for the queued calls. */
    boolean isShortOfSlots(final int function) {
        return core.limits.grantable(function) < wantedSlots(function);
    }

    private long wantedSlots(final int function) {
        final long queued = functions.get(function, FunctionTable.QUEUED);
        final long own = core.limits.ownGrantable(function);
        return queued < own ? queued : own;
    }

    /** Returns how many more sandboxes the grantable calls need; 0 or less if none. */
    long missing(final int function) {
        if (functions.hasServers(function)) {
            return 0;
        }
        return sandboxesFor(function, grantableCalls(function))
                - functions.get(function, FunctionTable.STARTING);
    }

    private long grantableCalls(final int function) {
        final long wanted = wantedSlots(function);
        final long grantable = core.limits.grantable(function);
        return wanted < grantable ? wanted : grantable;
    }

    private long sandboxesFor(final int function, final long calls) {
        final int each = functions.perSandbox(function);
        return each == 1 ? calls : (calls + each - 1) / each;
    }

    /**
     * Returns how many starts, up to {@code most}, are unnecessary because slots will be free
     * before a start would finish. Booked and shared slots count only if they are being recalled.
     */
    long expectedFree(final int function, final long most) {
        final int each = functions.perSandbox(function);
        final long calls = grantableCalls(function);
        // A freed slot also frees concurrency, so it first serves the calls beyond the limit.
        final long beyond =
                state.level.has(LevelRule.QUEUE_COUNTS_TOWARDS_LIMIT)
                        ? functions.get(function, FunctionTable.QUEUED) - calls
                        : 0;
        final long expected = Math.max(0, expectedSlots(function, most * each + beyond) - beyond);
        return sandboxesFor(function, calls) - sandboxesFor(function, calls - expected);
    }

    private long expectedSlots(final int function, final long most) {
        final long recalled = core.recalls.expected(function, most);
        soonestFreeNs = recalled == 0 ? Long.MAX_VALUE : state.nowNs() + RECALL_NS;
        final long averageRunNs = functions.get(function, FunctionTable.AVERAGE_RUN_NS);
        if (averageRunNs < 0 || functions.perSandbox(function) > 1) {
            return recalled;
        }
        final long readyNs =
                state.nowNs() + functions.get(function, FunctionTable.AVERAGE_START_NS);
        long expected = recalled;
        int sandbox = state.busy.first(function);
        for (int i = 0; i < MAX_BUSY_LOOKED_AT && sandbox != NONE && expected < most; i++) {
            if (isExpectedFree(
                    sandbox,
                    sandboxes.get(sandbox, SandboxTable.SINCE_NS) + averageRunNs,
                    readyNs)) {
                expected++;
            }
            sandbox = state.busy.next(sandbox);
        }
        return expected;
    }

    /** Returns when the first slot counted by the last {@link #expectedFree} should be free. */
    long soonestFreeNs() {
        return soonestFreeNs;
    }

    private boolean isExpectedFree(final int sandbox, final long freeNs, final long readyNs) {
        final boolean isExpected =
                freeNs >= state.nowNs()
                        && freeNs < readyNs
                        && state.isInUse(sandboxes.get(sandbox, SandboxTable.WORKER))
                        && !core.sandboxes.isStale(sandbox)
                        && !isBooked(sandbox);
        if (isExpected && freeNs < soonestFreeNs) {
            soonestFreeNs = freeNs;
        }
        return isExpected;
    }

    /** Returns whether a booking holds the sandbox. Its slot may just have been released. */
    private boolean isBooked(final int sandbox) {
        final int slot = state.slots.first(sandbox);
        return slot != NONE && core.bookings.isBooking(state.slots.holder(slot));
    }
}
