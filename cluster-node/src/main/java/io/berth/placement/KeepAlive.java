package io.berth.placement;

import static io.berth.placement.state.RecordTable.NONE;

import io.berth.placement.state.FunctionTable;
import io.berth.placement.state.HistogramTable;
import io.berth.placement.state.InvocationTable;
import io.berth.placement.state.Limits;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.SandboxTable;
import io.berth.schemas.protocol.KeepAlivePolicy;
import io.berth.schemas.protocol.StartCause;

/**
 * Decides how long idle sandboxes are kept. Provisioned sandboxes are always kept.
 *
 * <ul>
 *   <li>FIXED: for the function's keep-alive.
 *   <li>HISTOGRAM: a function's last sandbox is kept until the tail of {@link IdleHistograms}. If
 *       no call is expected soon, it is stopped and another is prewarmed in time for the head.
 *       Other sandboxes, and functions without a representative histogram, use FIXED.
 *   <li>GREEDY_DUAL: until memory is short ({@link Eviction}).
 * </ul>
 *
 * <p>An idle time lasts from when a function has no call in flight until the next call arrives. A
 * changed policy or keep-alive reaches an idle sandbox at its next check, at the latest after the
 * longer of the keep-alive and {@value #NEXT_CHECK_NS} ns.
 */
final class KeepAlive {
    static final long NEXT_CHECK_NS = 60_000_000_000L;

    /** Retry delay for a prewarming start that found no capacity. */
    private static final long RETRY_NS = 1_000_000_000L;

    private final PlacementCore core;
    private final PlacementState state;
    private final FunctionTable functions;
    private final SandboxTable sandboxes;
    private final IdleHistograms histograms;

    KeepAlive(final PlacementCore core) {
        this.core = core;
        this.state = core.state;
        this.functions = state.functions;
        this.sandboxes = state.sandboxes;
        this.histograms = new IdleHistograms(state.histograms);
    }

    private boolean isBy(final KeepAlivePolicy policy) {
        return state.policy.keepAlive() == policy;
    }

    /** Returns whether the function's histogram determines its keep-alive. */
    private boolean isByHistogram(final int function) {
        return isBy(KeepAlivePolicy.HISTOGRAM)
                && histograms.isRepresentative(functions.get(function, FunctionTable.HISTOGRAM));
    }

    // ---- invocations

    /** Records the function's idle time if this grant ends an idle period. */
    void beforeGrant(final int function, final int invocation) {
        if (functions.get(function, FunctionTable.IN_FLIGHT) > 0) {
            return;
        }
        functions.set(function, FunctionTable.PREWARM_AT_NS, 0);
        final long idleSinceNs = functions.get(function, FunctionTable.IDLE_SINCE_NS);
        final long idleNs =
                state.invocations.get(invocation, InvocationTable.QUEUED_AT_NS) - idleSinceNs;
        if (isBy(KeepAlivePolicy.HISTOGRAM) && idleSinceNs >= 0 && idleNs >= 0) {
            final int histogram = histogramOf(function);
            if (histogram != NONE) {
                histograms.add(histogram, idleNs);
            }
        }
    }

    /** Records one idle time for a batch of booked runs, if no other call is in flight. */
    void ranUnderBooking(final int function, final long idleNs) {
        if (isBy(KeepAlivePolicy.HISTOGRAM)
                && functions.get(function, FunctionTable.IN_FLIGHT) > 0
                && functions.inUse(function) <= 1) {
            final int histogram = histogramOf(function);
            if (histogram != NONE) {
                histograms.add(histogram, idleNs);
            }
        }
    }

    private int histogramOf(final int function) {
        if (functions.get(function, FunctionTable.HISTOGRAM) == NONE) {
            final int histogram = state.histograms.allocate();
            functions.set(function, FunctionTable.HISTOGRAM, histogram);
            if (histogram != NONE) {
                state.histograms.set(histogram, HistogramTable.FUNCTION, function);
            }
        }
        return functions.get(function, FunctionTable.HISTOGRAM);
    }

    /** Starts an idle period if the function has just released its last slot. */
    void afterRelease(final int function) {
        if (functions.get(function, FunctionTable.IN_FLIGHT) == 0) {
            functions.set(function, FunctionTable.IDLE_SINCE_NS, state.nowNs());
        }
    }

    /** Frees the function's histogram before its record is freed. */
    void forget(final int function) {
        if (functions.get(function, FunctionTable.HISTOGRAM) != NONE) {
            state.histograms.free(functions.get(function, FunctionTable.HISTOGRAM));
            functions.set(function, FunctionTable.HISTOGRAM, NONE);
        }
    }

    // ---- idle sandboxes

    /**
     * Returns whether to stop a function's last sandbox because no call is expected soon. If so,
     * schedules a prewarming start.
     */
    boolean stopsUntilExpected(final int sandbox) {
        final int function = sandboxes.get(sandbox, SandboxTable.FUNCTION);
        if (sandboxes.used(sandbox) == 0
                || state.seats.isSeat(sandbox)
                || functions.isPartition(function) // It would expire before its prewarming.
                || !isByHistogram(function)
                || !isLast(sandbox)
                || core.provisioned.isHeld(sandbox)) {
            return false;
        }
        final long atNs = aheadAtNs(function);
        if (atNs <= state.nowNs()) {
            return false;
        }
        functions.set(function, FunctionTable.PREWARM_AT_NS, atNs);
        core.scheduler.wakeAt(function, atNs);
        return true;
    }

    /** Returns when a prewarming start must begin to be ready at the histogram's head. */
    private long aheadAtNs(final int function) {
        return functions.get(function, FunctionTable.IDLE_SINCE_NS)
                + histograms.headNs(functions.get(function, FunctionTable.HISTOGRAM))
                - functions.get(function, FunctionTable.AVERAGE_START_NS);
    }

    /** Returns whether the function has no calls and no other idle or starting sandbox. */
    private boolean isLast(final int sandbox) {
        final int function = sandboxes.get(sandbox, SandboxTable.FUNCTION);
        final int itself = sandboxes.get(sandbox, SandboxTable.STATE) == SandboxTable.IDLE ? 1 : 0;
        return functions.get(function, FunctionTable.IN_FLIGHT) == 0
                && functions.get(function, FunctionTable.QUEUED) == 0
                && functions.get(function, FunctionTable.IDLE)
                                + functions.get(function, FunctionTable.STARTING)
                        == itself
                && functions.get(function, FunctionTable.IDLE_SINCE_NS) != FunctionTable.NEVER_IDLE;
    }

    /** Returns whether the idle sandbox should be stopped now. */
    boolean isOver(final int sandbox) {
        return stopsUntilExpected(sandbox) || untilNs(sandbox) <= state.nowNs();
    }

    /** Counts the time for which a lasting booking was unused as idle time of its sandbox. */
    void wasUnusedSince(final int sandbox, final long sinceNs) {
        if (sinceNs < 0
                || !sandboxes.isLive(sandbox)
                || sandboxes.get(sandbox, SandboxTable.STATE) != SandboxTable.IDLE) {
            return;
        }
        if (isLast(sandbox)) {
            functions.set(
                    sandboxes.get(sandbox, SandboxTable.FUNCTION),
                    FunctionTable.IDLE_SINCE_NS,
                    sinceNs);
        }
        if (untilNs(sandbox, sinceNs) <= state.nowNs()) {
            core.sandboxes.stop(sandbox);
        } else {
            core.sandboxes.retime(sandbox);
        }
    }

    /** Returns the time until which the idle sandbox is kept, or {@link Long#MAX_VALUE}. */
    private long untilNs(final int sandbox) {
        return untilNs(sandbox, sandboxes.get(sandbox, SandboxTable.SINCE_NS));
    }

    private long untilNs(final int sandbox, final long sinceNs) {
        final int function = sandboxes.get(sandbox, SandboxTable.FUNCTION);
        if (!core.sandboxes.isStale(sandbox)) {
            final boolean isReplacedFirst =
                    sandboxes.get(sandbox, SandboxTable.POOLED) == SandboxTable.LEAVING;
            if (!isReplacedFirst && state.seats.isSeat(sandbox)) {
                return core.servers.keptUntilNs(sandbox, sinceNs);
            }
            if (isReplacedFirst
                    || core.provisioned.mayBeHeld(sandbox)
                    || isBy(KeepAlivePolicy.GREEDY_DUAL)) {
                return Long.MAX_VALUE;
            }
            if (isByHistogram(function) && isLast(sandbox)) {
                return endNs(function);
            }
        }
        return sinceNs + functions.get(function, FunctionTable.KEEP_ALIVE_NS);
    }

    /** Returns when to check the idle sandbox again: at expiry, or earlier for policy changes. */
    long nextCheckNs(final int sandbox) {
        final long keepAliveNs =
                functions.get(
                        sandboxes.get(sandbox, SandboxTable.FUNCTION), FunctionTable.KEEP_ALIVE_NS);
        final long againNs =
                state.nowNs() + (keepAliveNs > NEXT_CHECK_NS ? keepAliveNs : NEXT_CHECK_NS);
        final long untilNs = untilNs(sandbox);
        return untilNs < againNs ? untilNs : againNs;
    }

    // ---- prewarming

    /** Prewarms a sandbox if the start is due and the function has no sandbox. */
    void onFunctionTimer(final int function) {
        final long atNs = functions.get(function, FunctionTable.PREWARM_AT_NS);
        if (atNs == 0) {
            return;
        }
        if (atNs > state.nowNs()) {
            core.scheduler.wakeAt(function, atNs);
            return;
        }
        functions.set(function, FunctionTable.PREWARM_AT_NS, 0);
        if (!isMissing(function)) {
            return;
        }
        final int worker =
                core.startFailures.isBackingOff(function) || !core.quotas.admits(function)
                        ? NONE
                        : core.starts.choice.choose(function, Limits.ANY_ZONE);
        if (worker != NONE) {
            core.sandboxes.start(function, worker, StartCause.EXPECTED);
            return;
        }
        startAheadLater(function);
    }

    /** Schedules another prewarming start after a start failed or hung, if one is still due. */
    void startFailed(final int function) {
        if (functions.isLive(function)
                && isMissing(function)
                && histograms.headNs(functions.get(function, FunctionTable.HISTOGRAM)) > 0
                && aheadAtNs(function) <= state.nowNs()) {
            startAheadLater(function);
        }
    }

    private void startAheadLater(final int function) {
        final long retryNs = state.nowNs() + RETRY_NS;
        if (retryNs < endNs(function)) {
            functions.set(function, FunctionTable.PREWARM_AT_NS, retryNs);
            core.scheduler.wakeAt(function, retryNs);
        }
    }

    private boolean isMissing(final int function) {
        return functions.get(function, FunctionTable.DELETED) == 0
                && !core.limits.isDisabled(function)
                && functions.get(function, FunctionTable.IN_FLIGHT) == 0
                && functions.get(function, FunctionTable.QUEUED) == 0
                && functions.get(function, FunctionTable.IDLE)
                                + functions.get(function, FunctionTable.STARTING)
                        == 0
                && isByHistogram(function)
                && state.nowNs() < endNs(function);
    }

    private long endNs(final int function) {
        return functions.get(function, FunctionTable.IDLE_SINCE_NS)
                + histograms.tailNs(functions.get(function, FunctionTable.HISTOGRAM));
    }
}
