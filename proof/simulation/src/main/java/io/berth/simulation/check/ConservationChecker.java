package io.berth.simulation.check;

import io.berth.simulation.model.CheckFailure;
import io.berth.simulation.view.LiveSandbox;
import io.berth.simulation.view.LiveWorker;
import io.berth.simulation.view.OpenInvocation;
import io.berth.simulation.view.StateView;
import org.agrona.collections.LongHashSet;

/**
 * Checks work conservation: when the state machine has no pending work, no invocation waits while
 * its function has an idle sandbox and all configured limits allow a slot. Waits for CPU are
 * exempt; the reference model and {@link LoadChecker} check them. This check is independent of the
 * state machine's own.
 */
public final class ConservationChecker {
    private final KnownLimits limits;
    private final KnownFleet fleet;

    public ConservationChecker(final KnownLimits limits, final KnownFleet fleet) {
        this.limits = limits;
        this.fleet = fleet;
    }

    public void onStep(final Step step) {
        if (!step.before().isAtRest() || !step.after().isAtRest()) {
            return;
        }
        // The result is the same for all queued invocations of a function, so check only one.
        final LongHashSet asked = new LongHashSet();
        for (final OpenInvocation one : step.after().open().values()) {
            final OpenInvocation before = step.before().open().get(one.invocationId());
            if (one.isQueued()
                    && before != null
                    && before.isQueued()
                    && asked.add(one.functionId())
                    && couldRun(one, step)) {
                throw new CheckFailure(
                        "a call waits though a sandbox is idle and no limit is reached: " + one);
            }
        }
    }

    private boolean couldRun(final OpenInvocation one, final Step step) {
        final KnownLimits.Function function = limits.function(one.functionId());
        final String tenant = function.settings().tenant();
        final StateView after = step.after();
        if (!hasIdle(function, step)
                || function.isDeleted()
                || function.isDisabled()
                || after.load().isHeld(function.id)
                || limits.inFlight(tenant, after) >= limits.tenant(tenant).concurrencyLimit()
                || OrderChecker.leavesRoom(tenant, step.before())
                || OrderChecker.leavesRoom(tenant, after)) {
            return false;
        }
        return function.isReserved()
                ? limits.inFlight(function, after) < function.settings().reservedConcurrency()
                : limits.unreservedInFlight(tenant, after) < limits.unreserved(tenant);
    }

    private boolean hasIdle(final KnownLimits.Function function, final Step step) {
        for (final LiveSandbox sandbox : step.after().sandboxes().values()) {

            if (sandbox.functionId() == function.id
                    && sandbox.functionVersion() == function.version()
                    && sandbox.pooled()
                    && sandbox.equals(step.before().sandboxes().get(sandbox.sandboxId()))
                    && isInUse(step.before().workers().get(sandbox.workerId()))
                    && isInUse(step.after().workers().get(sandbox.workerId()))) {
                return true;
            }
        }
        return false;
    }

    private boolean isInUse(final LiveWorker worker) {
        return worker != null && worker.isActive() && fleet.mayTakeNew(worker);
    }
}
