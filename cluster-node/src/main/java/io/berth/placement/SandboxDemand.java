package io.berth.placement;

import static io.berth.placement.state.RecordTable.NONE;

import io.berth.placement.state.FunctionTable;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.SandboxTable;

/**
 * How many sandboxes a function should start: as many as what waits may be granted, without those
 * that start already and the busy ones that are expected free sooner than a start would be done.
 */
final class SandboxDemand {
    private static final int MAX_BUSY_LOOKED_AT = 16;

    /** In this time a worker has answered a recall. */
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

    /**
     * @return whether more waits than other functions of the tenant leave slots for.
     */
    boolean isShortOfSlots(final int function) {
        return core.limits.grantable(function) < wantedSlots(function);
    }

    private long wantedSlots(final int function) {
        final long queued = functions.get(function, FunctionTable.QUEUED);
        final long own = core.limits.ownGrantable(function);
        return queued < own ? queued : own;
    }

    /**
     * @return sandboxes for those that may be granted, without those that start already; 0 or less:
     *     none.
     */
    long missing(final int function) {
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
     * Counts the starts that are needless, at most so many, as slots are expected free before a
     * start would be done; of booked or shared ones only those that are recalled.
     */
    long expectedFree(final int function, final long most) {
        final int each = functions.perSandbox(function);
        final long calls = grantableCalls(function);
        // What comes free also frees a slot of the limit: it serves those beyond the limit first.
        final long beyond =
                state.level.isAtLeast(2)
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

    /**
     * @return when the first of those counted last is expected free.
     */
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

    /** Its slot may have come free in this very entry. */
    private boolean isBooked(final int sandbox) {
        final int slot = state.slots.first(sandbox);
        return slot != NONE && core.bookings.isBooking(state.slots.holder(slot));
    }
}
