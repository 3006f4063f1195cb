package io.berth.simulation.check;

import io.berth.schemas.protocol.SandboxState;
import io.berth.simulation.model.Call;
import io.berth.simulation.model.CheckFailure;
import io.berth.simulation.view.LiveSandbox;
import io.berth.simulation.view.LiveWorker;
import io.berth.simulation.view.StateView;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Checks that provisioned sandboxes are started and kept. */
public final class KeepAliveChecker {
    /** Worker messages that may stop a sandbox that the state machine considers idle. */
    private static final Set<String> OF_WORKERS =
            Set.of("workerHello", "beginWorkerReport", "endWorkerReport", "workerGoodbye");

    private final KnownLimits limits;
    private final KnownFleet fleet;
    private final Set<Long> stopped = new HashSet<>();
    private final Map<Long, Long> startingSinceNs = new HashMap<>();

    public KeepAliveChecker(final KnownLimits limits, final KnownFleet fleet) {
        this.limits = limits;
        this.fleet = fleet;
    }

    public void onStep(final Step step) {
        for (final Call output : step.outputs()) {
            if (output.name().equals("stopSandbox") && stopped.add(output.number("sandboxId"))) {
                onStop(output, step);
            }
        }
        stopped.retainAll(step.after().sandboxes().keySet());
        noteStarting(step);
    }

    /** Checks that keep-alive expiry and eviction preserve the provisioned concurrency. */
    private void onStop(final Call stop, final Step step) {
        final LiveSandbox sandbox = step.before().sandboxes().get(stop.number("sandboxId"));
        if (sandbox == null
                || sandbox.state() != SandboxState.IDLE
                || OF_WORKERS.contains(step.command().name())) {
            return;
        }
        final KnownLimits.Function function = limits.function(sandbox.functionId());
        final LiveWorker worker = step.after().workers().get(sandbox.workerId());
        if (function.isDeleted()
                || function.version() != sandbox.functionVersion()
                || worker == null
                || !worker.isActive()
                || !fleet.mayTakeNew(worker)) {
            return;
        }
        final int left =
                fleet.allocated(step.after(), function)
                        + endedByEvents(function, step)
                        + endedByTimeout(function, step);
        if (left < function.provisioned() && !isNamedByEvents(sandbox, step)) {
            throw new CheckFailure(
                    "a sandbox was stopped although "
                            + function.provisioned()
                            + " sandboxes of "
                            + function.settings().name()
                            + " are provisioned and only "
                            + left
                            + " left: "
                            + stop);
        }
    }

    private void noteStarting(final Step step) {
        startingSinceNs.keySet().retainAll(step.after().sandboxes().keySet());
        for (final LiveSandbox sandbox : step.after().sandboxes().values()) {
            if (sandbox.state() == SandboxState.STARTING) {
                startingSinceNs.putIfAbsent(sandbox.sandboxId(), step.nowNs());
            }
        }
    }

    /** Counts sandboxes ended by the entry's events, which are applied after due stops. */
    private static int endedByEvents(final KnownLimits.Function function, final Step step) {
        int ended = 0;
        for (final LiveSandbox sandbox : step.before().sandboxes().values()) {
            final LiveSandbox after = step.after().sandboxes().get(sandbox.sandboxId());
            if (sandbox.functionId() == function.id
                    && sandbox.functionVersion() == function.version()
                    && sandbox.isUsable()
                    && (after == null || !after.isUsable())
                    && isNamedByEvents(sandbox, step)) {
                ended++;
            }
        }
        return ended;
    }

    /**
     * Counts starts that timed out in this entry. A late tick processes several deadlines, so a
     * hung start may still have counted when an idle sandbox was stopped.
     */
    private int endedByTimeout(final KnownLimits.Function function, final Step step) {
        int ended = 0;
        for (final LiveSandbox sandbox : step.before().sandboxes().values()) {
            final LiveSandbox after = step.after().sandboxes().get(sandbox.sandboxId());
            final Long sinceNs = startingSinceNs.get(sandbox.sandboxId());
            if (fleet.isAllocated(sandbox, function, step.before())
                    && sandbox.state() == SandboxState.STARTING
                    && sinceNs != null
                    && step.nowNs() - sinceNs >= limits.cell().startTimeoutNs()
                    && (after == null || !after.isUsable())
                    && !isNamedByEvents(sandbox, step)) {
                ended++;
            }
        }
        return ended;
    }

    private static boolean isNamedByEvents(final LiveSandbox sandbox, final Step step) {
        for (final Call call : step.entry()) {
            if (call.name().equals("workerEvent")
                    && call.number("sandboxId") == sandbox.sandboxId()) {
                return true;
            }
        }
        return false;
    }

    /** Describes a function that lacks provisioned sandboxes despite capacity, or returns null. */
    public String missing(final StateView state) {
        for (final KnownLimits.Function function : limits.functions()) {
            final int allocated = fleet.allocated(state, function);
            if (allocated >= function.provisioned()) {
                continue;
            }
            for (final LiveWorker worker : state.workers().values()) {
                if (hasRoom(worker, function, state)) {
                    return function.settings().name()
                            + " has "
                            + allocated
                            + " of "
                            + function.provisioned()
                            + " provisioned sandboxes although "
                            + worker.name()
                            + " has capacity";
                }
            }
        }
        return null;
    }

    private boolean hasRoom(
            final LiveWorker worker, final KnownLimits.Function function, final StateView state) {
        return worker.isActive()
                && fleet.mayTakeNew(worker)
                && fleet.carries(worker, function.settings().labels())
                && worker.usedMb() + function.settings().memoryMb() <= worker.memoryMb()
                && worker.sandboxes() < worker.maxSandboxes()
                && state.sandboxes().size() < limits.cell().maxSandboxes();
    }
}
