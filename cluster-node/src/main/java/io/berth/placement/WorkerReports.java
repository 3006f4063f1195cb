package io.berth.placement;

import static io.berth.placement.state.RecordTable.NONE;

import io.berth.migration.LevelRule;
import io.berth.placement.message.WorkerMessages.ReportRequest;
import io.berth.placement.message.WorkerRequests.WorkerReport;
import io.berth.placement.message.WorkerRequests.WorkerReportSlot;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.SandboxTable;
import io.berth.placement.state.Slots;
import io.berth.placement.state.SweepKind;
import io.berth.placement.state.WorkerTable;

/**
 * Reconciles the state with workers' reports of their sandboxes (rule 27). A report is applied only
 * when complete, and only to the commands and events that it covers.
 */
public final class WorkerReports {
    private final PlacementCore core;
    private final PlacementState state;
    private final WorkerTable workers;
    private final SandboxTable sandboxes;
    private final ReportRequest request = new ReportRequest();

    WorkerReports(final PlacementCore core) {
        this.core = core;
        this.state = core.state;
        this.workers = state.workers;
        this.sandboxes = state.sandboxes;
    }

    /** Returns whether this chunk continues the worker's report; if not, requests a new report. */
    public boolean isNext(final int worker, final WorkerReport part) {
        if (part.chunk() == 0) {
            workers.set(worker, WorkerTable.REPORT_ID, part.reportId());
            nextStamp(worker);
            workers.set(worker, WorkerTable.REPORT_LAST_COMMAND, part.lastCommandApplied());
            workers.set(worker, WorkerTable.REPORT_LAST_EVENT, part.lastEventSent());
            workers.set(worker, WorkerTable.REPORT_NEXT_CHUNK, 0);
            core.sweeps.abandonReport(worker);
        }
        final boolean isNext =
                workers.get(worker, WorkerTable.REPORT_ID) == part.reportId()
                        && workers.get(worker, WorkerTable.REPORT_NEXT_CHUNK) == part.chunk()
                        && workers.get(worker, WorkerTable.REPORT_LAST_COMMAND)
                                == part.lastCommandApplied()
                        && workers.get(worker, WorkerTable.REPORT_LAST_EVENT)
                                == part.lastEventSent()
                        && workers.get(worker, WorkerTable.LAST_EVENT_APPLIED)
                                == part.lastEventSent();
        workers.set(worker, WorkerTable.REPORT_NEXT_CHUNK, isNext ? part.chunk() + 1 : NONE);
        if (!isNext) {
            core.workerSessions.send(request, worker);
        }
        return isNext;
    }

    public void keep(final int worker, final WorkerReportSlot slot) {
        final int sandbox = state.findSandbox(worker, slot.sandboxId());
        if (sandbox == NONE) {
            if (slot.sandboxSlot() == 0 || !state.level.has(LevelRule.SHARED_SANDBOXES)) {
                stopUnknown(worker, slot.sandboxId());
            }
        } else if (!state.slots.isPossible(sandbox, slot.sandboxSlot())) {
            state.countIgnored();
        } else {
            sandboxes.set(
                    sandbox,
                    SandboxTable.REPORT_STAMP,
                    workers.get(worker, WorkerTable.REPORT_STAMP));
            keep(Slots.of(sandbox, slot.sandboxSlot()), slot.lastToken(), slot.runningToken());
        }
    }

    /**
     * Compares a reported slot with the state and stores the conclusion. The sweep that acts on it
     * runs in a later entry, when the slot may already hold another run.
     */
    private void keep(final int slot, final long lastToken, final long runningToken) {
        final boolean isHeld = state.slots.isHeld(slot);
        final boolean isAsHeld =
                runningToken != 0 && isHeld && state.slots.token(slot) == runningToken;
        final boolean isStrange = runningToken != 0 && !isAsHeld;
        if (isStrange || Slots.numberOf(slot) == 0) {
            sandboxes.set(Slots.sandboxOf(slot), SandboxTable.REPORTED_RUN, isStrange ? 1 : 0);
        }
        state.slots.setReportedLost(
                slot, isHeld && !isAsHeld && lastToken >= state.slots.token(slot));
    }

    /** Advances the worker's report stamp, which invalidates the results of older reports. */
    private void nextStamp(final int ofWorker) {
        if (workers.get(ofWorker, WorkerTable.REPORT_STAMP) < SandboxTable.MAX_REPORT_STAMP) {
            workers.add(ofWorker, WorkerTable.REPORT_STAMP, 1);
            return;
        }
        // The stamp wraps around: clear all old stamps so that none matches again.
        int sandbox = state.workerSandboxes.first(ofWorker);
        while (sandbox != NONE) {
            sandboxes.set(sandbox, SandboxTable.REPORT_STAMP, 0);
            sandbox = state.workerSandboxes.next(sandbox);
        }
        workers.set(ofWorker, WorkerTable.REPORT_STAMP, 1);
    }

    /** Marks a sandbox as present because it started after the worker's latest report. */
    void started(final int sandbox) {
        final int ofWorker = sandboxes.get(sandbox, SandboxTable.WORKER);
        sandboxes.set(sandbox, SandboxTable.HAS_STARTED, 1);
        if (sandboxes.get(sandbox, SandboxTable.REPORT_STAMP)
                != workers.get(ofWorker, WorkerTable.REPORT_STAMP)) {
            sandboxes.set(
                    sandbox,
                    SandboxTable.REPORT_STAMP,
                    workers.get(ofWorker, WorkerTable.REPORT_STAMP));
            sandboxes.set(sandbox, SandboxTable.REPORTED_RUN, 0);
            state.slots.setReportedLost(Slots.of(sandbox, 0), false);
        }
    }

    /** Stops a sandbox that the worker reported but the state does not know. */
    private void stopUnknown(final int worker, final long sandboxId) {
        state.countRepair();
        if (!workers.isOverfull(worker)) {
            core.commands.issue(worker, WorkerCommands.STOP, sandboxId, 0, 0);
        }
    }

    /** Starts reconciling the worker's sandboxes with its now complete report. */
    public void end(final int worker) {
        workers.set(worker, WorkerTable.REPORT_NEXT_CHUNK, NONE);
        core.sweeps.add(worker, SweepKind.REPORT);
    }

    /** Reconciles one sandbox with its worker's last complete report, possibly removing it. */
    void judge(final int sandbox) {
        final int ofWorker = sandboxes.get(sandbox, SandboxTable.WORKER);
        if (sandboxes.startCommand(sandbox)
                > workers.get(ofWorker, WorkerTable.REPORT_LAST_COMMAND)) {
            return;
        }
        if (sandboxes.get(sandbox, SandboxTable.REPORT_STAMP)
                != workers.get(ofWorker, WorkerTable.REPORT_STAMP)) {
            gone(sandbox);
        } else if (lose(sandbox, false) || sandboxes.get(sandbox, SandboxTable.REPORTED_RUN) == 1) {
            repairByStop(sandbox);
        }
    }

    private void gone(final int sandbox) {
        state.countRepair();
        lose(sandbox, true);
        core.sandboxes.remove(sandbox);
    }

    /** Releases all held slots, or those reported lost, as LOST. Returns whether there were any. */
    private boolean lose(final int sandbox, final boolean all) {
        boolean isAnyLost = false;
        for (int slot = state.slots.first(sandbox); slot != NONE; slot = state.slots.next(slot)) {
            if (all || state.slots.isReportedLost(slot)) {
                final int invocation = state.slots.holder(slot);
                core.sandboxes.releaseSlot(slot);
                core.invocations.lose(invocation);
                isAnyLost = true;
            }
        }
        return isAnyLost;
    }

    private void repairByStop(final int sandbox) {
        if (sandboxes.get(sandbox, SandboxTable.STATE) != SandboxTable.STOPPING) {
            state.countRepair();
            core.shared.retire(sandbox);
        }
    }
}
