package io.berth.placement;

import io.berth.placement.state.FunctionTable;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.PolicySettings;
import io.berth.placement.state.TokenBucket;

/**
 * Limits each function's on-demand starts with a token bucket; each start takes one token. When the
 * size or policy changes, the bucket is refilled at the old rate and capped at the new size.
 */
final class ScaleUpBudget {
    private final PlacementCore core;
    private final PlacementState state;
    private final FunctionTable functions;

    ScaleUpBudget(final PlacementCore core) {
        this.core = core;
        this.state = core.state;
        this.functions = state.functions;
    }

    /** Returns the bucket size: the maximum number of starts in a burst, and per period. */
    int size(final int function) {
        final int own = functions.get(functions.limitsOf(function), FunctionTable.SCALE_UP_SIZE);
        return own > 0 ? own : state.policy.scaleUpSize();
    }

    private long periodNs() {
        return state.policy.scaleUpPeriodNs();
    }

    private long level(final int function) {
        final int owner = functions.limitsOf(function);
        return TokenBucket.levelAt(
                functions.get(owner, FunctionTable.SCALE_UP_LEVEL),
                functions.get(owner, FunctionTable.SCALE_UP_AT_NS),
                state.nowNs(),
                size(function),
                periodNs());
    }

    /** Returns the number of starts allowed now. */
    int tokens(final int function) {
        return (int) TokenBucket.tokens(level(function), periodNs());
    }

    /** Returns the number of tokens that were used and not yet refilled. */
    int started(final int function) {
        return size(function) - tokens(function);
    }

    /** Returns the time until the next start is allowed, or 0 if it is allowed now. */
    long untilNextNs(final int function) {
        return TokenBucket.untilNextNs(level(function), size(function), periodNs());
    }

    /** Converts every bucket to a new policy's rate and size, and retries waiting functions. */
    void beforePolicy(final PolicySettings policy) {
        if (policy.scaleUpSize() == state.policy.scaleUpSize()
                && policy.scaleUpPeriodNs() == state.policy.scaleUpPeriodNs()) {
            return;
        }
        for (int i = 0; i < functions.highWater(); i++) {
            if (functions.isLive(i) && functions.isPartition(i)) {
                core.scheduler.mark(i);
            } else if (functions.isLive(i)) {
                final int own = functions.get(i, FunctionTable.SCALE_UP_SIZE);
                final long level =
                        TokenBucket.inPeriod(level(i), periodNs(), policy.scaleUpPeriodNs());
                final long full =
                        TokenBucket.full(
                                own > 0 ? own : policy.scaleUpSize(), policy.scaleUpPeriodNs());
                functions.set(i, FunctionTable.SCALE_UP_LEVEL, level < full ? level : full);
                functions.set(i, FunctionTable.SCALE_UP_AT_NS, state.nowNs());
                core.scheduler.mark(i);
            }
        }
    }

    /** Takes a token for a start. {@link #untilNextNs} must have returned 0. */
    void take(final int function) {
        assert level(function) >= periodNs() : "a start takes a token that is there";
        final int owner = functions.limitsOf(function);
        functions.set(owner, FunctionTable.SCALE_UP_LEVEL, level(function) - periodNs());
        functions.set(owner, FunctionTable.SCALE_UP_AT_NS, state.nowNs());
    }

    /** Gives a new function a full bucket. */
    void fill(final int function) {
        functions.set(
                function,
                FunctionTable.SCALE_UP_LEVEL,
                TokenBucket.full(size(function), periodNs()));
        functions.set(function, FunctionTable.SCALE_UP_AT_NS, state.nowNs());
    }

    /** Sets the function's bucket size; 0 selects the policy's size. */
    void resize(final int function, final int newSize) {
        if (functions.isPartition(function)) {
            return; // It uses the bucket of its function.
        }
        final long before = level(function);
        functions.set(function, FunctionTable.SCALE_UP_SIZE, newSize);
        functions.set(function, FunctionTable.SCALE_UP_AT_NS, state.nowNs());
        functions.set(
                function,
                FunctionTable.SCALE_UP_LEVEL,
                TokenBucket.levelAt(
                        before, state.nowNs(), state.nowNs(), size(function), periodNs()));
    }
}
