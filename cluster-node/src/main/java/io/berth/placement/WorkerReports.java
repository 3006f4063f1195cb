package io.berth.placement;

import static io.berth.placement.state.RecordTable.NONE;

import io.berth.placement.message.WorkerMessages.ReportRequest;
import io.berth.placement.message.WorkerRequests.WorkerReport;
import io.berth.placement.message.WorkerRequests.WorkerReportSlot;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.SandboxTable;
import io.berth.placement.state.Slots;
import io.berth.placement.state.SweepKind;
import io.berth.placement.state.WorkerTable;

/**
 * Reports of what a worker holds, judged only for what their numbers cover and only when whole
 * (rule 27).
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

    /**
     * Notes where the report of the worker stands, and asks for a new one where a part is missing.
     *
     * @return whether this part is the next of the report.
     */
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
            if (slot.sandboxSlot() == 0 || !state.level.isAtLeast(2)) {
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
     * Every event that the worker had sent is applied now, but the sweep that judges comes to a
     * sandbox entries later, when this run may have ended and the next one be granted: so what the
     * report says is kept as what follows from it. A loss is that of the holder of now.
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

    /** A new report: what an older one said is in no way of this one. */
    private void nextStamp(final int ofWorker) {
        if (workers.get(ofWorker, WorkerTable.REPORT_STAMP) < SandboxTable.MAX_REPORT_STAMP) {
            workers.add(ofWorker, WorkerTable.REPORT_STAMP, 1);
            return;
        }
        // Once in many reports: no stamp recurs.
        int sandbox = state.workerSandboxes.first(ofWorker);
        while (sandbox != NONE) {
            sandboxes.set(sandbox, SandboxTable.REPORT_STAMP, 0);
            sandbox = state.workerSandboxes.next(sandbox);
        }
        workers.set(ofWorker, WorkerTable.REPORT_STAMP, 1);
    }

    /**
     * The start is done, by an event after the newest report: whatever that says of the sandbox, it
     * is there.
     */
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

    /** The worker holds what the state does not know: it is to stop it. */
    private void stopUnknown(final int worker, final long sandboxId) {
        state.countRepair();
        if (!workers.isOverfull(worker)) {
            core.commands.issue(worker, WorkerCommands.STOP, sandboxId, 0, 0);
        }
    }

    /** The report is whole: what the worker holds is judged by it. */
    public void end(final int worker) {
        workers.set(worker, WorkerTable.REPORT_NEXT_CHUNK, NONE);
        core.sweeps.add(worker, SweepKind.REPORT);
    }

    /** Judges one sandbox by the last whole report of its worker; it may be gone afterwards. */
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

    /**
     * @return whether any slot was lost: all that are held, or those of which the report says so.
     */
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
