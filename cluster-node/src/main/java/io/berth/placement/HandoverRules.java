package io.berth.placement;

import static io.berth.placement.state.RecordTable.NONE;

import io.berth.migration.LevelRule;
import io.berth.placement.message.OperatorRequests;
import io.berth.placement.state.FunctionTable;
import io.berth.placement.state.InvocationTable;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.SandboxTable;
import io.berth.placement.state.WorkerTable;
import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.StartCause;

/**
 * Lets a function's bookings outlast a deployment or drain until their successors have started
 * (rule 64). The operator's client drives the steps, and a deadline covers its failure.
 */
public final class HandoverRules {
    private static final long LONGEST_NS = 15_000_000_000L;
    private static final int MAX_STARTS = 16;

    private final PlacementCore core;
    private final PlacementState state;
    private final FunctionTable functions;

    HandoverRules(final PlacementCore core) {
        this.core = core;
        state = core.state;
        functions = state.functions;
    }

    /** Takes a step, and responds with the number of sandboxes that are not ready yet. */
    public void apply(final OperatorRequests.Handover request) {
        final int alias = core.aliases.find(request.tenant(), request.name());
        final int function =
                alias == NONE
                        ? core.functionService.find(request.tenant(), request.name())
                        : core.aliases.rollbackTarget(alias);
        RejectReason reason =
                state.level.has(LevelRule.HANDOVERS)
                        ? core.operators.reasonOf(function)
                        : RejectReason.UNSUPPORTED_VERSION;
        int pending = 0;
        if (reason == RejectReason.NONE) {
            switch (request.step()) {
                case BEGIN -> begin(function);
                case PREPARE -> pending = prepare(function, request.sandboxes());
                case END -> end(function);
                default -> reason = RejectReason.INVALID_ARGUMENT;
            }
        }
        core.operators.answer(request.sessionId(), request.correlationId(), 0, pending, reason);
    }

    boolean isUnderWay(final int function) {
        return functions.get(function, FunctionTable.IN_HANDOVER) == 1
                && state.nowNs() < functions.get(function, FunctionTable.MOVE_AT_NS);
    }

    /** Whether the sandbox keeps its bookings. A worker that is shutting down cannot wait. */
    boolean spares(final int sandbox) {
        final int worker = state.sandboxes.get(sandbox, SandboxTable.WORKER);
        return isUnderWay(state.sandboxes.get(sandbox, SandboxTable.FUNCTION))
                && (state.workers.get(worker, WorkerTable.DRAINING) & WorkerTable.BY_ITSELF) == 0
                && !core.functionService.isTooWeak(sandbox);
    }

    /** Does not extend a handover, so that no owner can hold up an operator's drain. */
    private void begin(final int function) {
        if (functions.get(function, FunctionTable.IN_HANDOVER) == 0) {
            functions.set(function, FunctionTable.IN_HANDOVER, 1);
            functions.set(function, FunctionTable.MOVE_AT_NS, state.nowNs() + LONGEST_NS);
            onTimer(function);
        }
    }

    /** Starts sandboxes on free capacity only, and never more than the limit lets it use. */
    private int prepare(final int function, final int sandboxes) {
        final long wanted =
                Math.min(sandboxes, core.limits.allowed(function, core.limits.tightest(function)));
        for (int i = 0;
                i < MAX_STARTS
                        && functions.get(function, FunctionTable.KEPT) < wanted
                        && core.rebalancer.mayStartInBackground(function);
                i++) {
            final int worker =
                    core.starts.choice.choose(
                            function,
                            core.places.ofSuccessor(
                                    function, functions.get(function, FunctionTable.KEPT)));
            if (worker == NONE) {
                return functions.get(function, FunctionTable.KEPT_STARTING)
                        + (core.starts.choice.lacksOnlyStartSlot(function) ? 1 : 0);
            }
            start(function, worker);
        }
        return functions.get(function, FunctionTable.KEPT_STARTING);
    }

    /** Starts a successor on free capacity for a sandbox whose worker is about to drain. */
    void replace(final int sandbox) {
        final int function = state.sandboxes.get(sandbox, SandboxTable.FUNCTION);
        final int leaving = state.sandboxes.get(sandbox, SandboxTable.WORKER);
        if (state.level.has(LevelRule.HANDOVERS)
                && state.isInUse(leaving)
                && !core.sandboxes.isStale(sandbox)
                && core.rebalancer.mayStartInBackground(function)) {
            final int worker = core.starts.choice.chooseInsteadOf(leaving, function);
            if (worker != NONE) {
                start(function, worker);
            }
        }
    }

    private void start(final int function, final int worker) {
        core.scaleUp.take(function);
        core.sandboxes.start(function, worker, StartCause.EXPECTED);
    }

    void onTimer(final int function) {
        if (isUnderWay(function)) {
            core.scheduler.wakeAt(function, functions.get(function, FunctionTable.MOVE_AT_NS));
        } else {
            end(function);
        }
    }

    private void end(final int function) {
        if (functions.get(function, FunctionTable.IN_HANDOVER) == 0) {
            return;
        }
        functions.set(function, FunctionTable.MOVE_AT_NS, state.nowNs());
        int booking = state.openBookings.ofFunction.first(function);
        while (booking != NONE) {
            final int next = state.openBookings.ofFunction.next(booking);
            final int sandbox = state.invocations.get(booking, InvocationTable.SANDBOX);
            if (core.sandboxes.isStale(sandbox)
                    || core.workerDrains.isDrained(
                            state.sandboxes.get(sandbox, SandboxTable.WORKER))) {
                if (!core.steps.areLeft()) {
                    core.scheduler.wakeAt(function, state.nowNs() + 1);
                    return;
                }
                core.invocations.revoke(booking);
            }
            booking = next;
        }
        functions.set(function, FunctionTable.IN_HANDOVER, 0);
        core.recalls.endUnwanted(function);
    }
}
