package io.berth.placement;

import static io.berth.placement.state.RecordTable.NONE;
import static io.berth.wire.CpuLoad.ONE;

import io.berth.migration.LevelRule;
import io.berth.placement.message.LoadReport;
import io.berth.placement.message.OperatorPages;
import io.berth.placement.state.FunctionTable;
import io.berth.placement.state.InvocationTable;
import io.berth.placement.state.Limits;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.SandboxTable;
import io.berth.placement.state.Slots;
import io.berth.placement.state.WorkerTable;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.wire.CpuLoad;

/**
 * Tracks each worker's CPU demand (rule 55). A call placed through the Raft log is charged exactly,
 * from grant to completion. Workers report the demand of booked runs and starts; each report
 * replaces the estimates made since the last, so a wrong or lost report does no lasting harm.
 */
public final class WorkerLoads {
    /** Maximum number of held slots recharged when a function's CPU share changes. */
    private static final int MAX_RECHARGED = 64;

    private static final int MAX_SPEED = 0xFFFF;
    private static final long BRIEF_CPU_NS = 1_000_000L;
    private static final int MAX_SPEED_RATIO = 16 * ONE;

    private final PlacementCore core;
    private final PlacementState state;
    private final WorkerTable workers;
    private final FunctionTable functions;
    private final InvocationTable invocations;

    WorkerLoads(final PlacementCore core) {
        this.core = core;
        this.state = core.state;
        this.workers = state.workers;
        this.functions = state.functions;
        this.invocations = state.invocations;
    }

    // ---- queries

    public boolean reports(final int worker) {
        return workers.get(worker, WorkerTable.AVAILABLE_CPU) > 0;
    }

    /** Millicores that the calls and starts on the worker need. */
    public long demand(final int worker) {
        return workers.get(worker, WorkerTable.CHARGED_DEMAND)
                + workers.get(worker, WorkerTable.BOOKED_DEMAND)
                + workers.get(worker, WorkerTable.START_DEMAND);
    }

    /** Returns the slowdown of one more call here relative to a free core, in thousandths. */
    int slowdown(final int worker) {
        return state.cpu.isKnown() ? slowdown(worker, 0) : ONE;
    }

    /**
     * Returns the slowdown of a call whose {@code own} millicores are already part of the demand. A
     * worker that reports no load counts as average, so it neither attracts nor repels work.
     */
    int slowdown(final int worker, final int own) {
        final int available = workers.get(worker, WorkerTable.AVAILABLE_CPU);
        final int shared =
                CpuLoad.slowdown(
                        Math.max(0, demand(worker) - own),
                        available > 0 ? available : state.cpu.meanAvailable());
        final int speed = workers.get(worker, WorkerTable.SPEED);
        if (!CpuLoad.isSlow(speed, state.cpu.meanSpeed())) {
            return shared;
        }
        return (int)
                ((long) shared
                        * Math.min(MAX_SPEED_RATIO, state.cpu.meanSpeed() * ONE / speed)
                        / ONE);
    }

    /** Returns a whole call's slowdown, in thousandths, given that of its CPU-bound part. */
    long callSlowdown(final int function, final int slowdown) {
        final long soloNs = functions.get(function, FunctionTable.SOLO_RUN_NS);
        if (soloNs == 0) {
            return ONE;
        }
        final long computing =
                Math.min(ONE, share(function) * (soloNs + CpuLoad.HANDOVER_NS) / soloNs);
        return ONE + (slowdown - ONE) * computing / ONE;
    }

    /**
     * Returns whether the worker's calls leave a core free, ignoring other programs on the host.
     */
    boolean hasUnclaimedCore(final int worker) {
        final int cores = workers.get(worker, WorkerTable.CORES);
        return CpuLoad.isFree(
                CpuLoad.slowdown(demand(worker), cores > 0 ? cores : state.cpu.meanAvailable()));
    }

    /** Whether the worker has measured unused CPU time, whatever its demand suggests. */
    boolean hasIdleCpu(final int worker) {
        return CpuLoad.hasIdleCpu(
                workers.get(worker, WorkerTable.IDLE_CPU),
                workers.get(worker, WorkerTable.AVAILABLE_CPU));
    }

    /** Whether a call is unmeasured, or computes too little to gain much from another worker. */
    public boolean isBrief(final int function) {
        return (functions.get(function, FunctionTable.SOLO_RUN_NS) + CpuLoad.HANDOVER_NS)
                        / ONE
                        * share(function)
                < BRIEF_CPU_NS;
    }

    int share(final int function) {
        return functions.get(function, FunctionTable.CPU_SHARE);
    }

    public OperatorPages.WorkerCpu describe(final int worker) {
        return new OperatorPages.WorkerCpu(
                workers.get(worker, WorkerTable.CORES),
                workers.get(worker, WorkerTable.AVAILABLE_CPU),
                workers.get(worker, WorkerTable.IDLE_CPU),
                (int) bounded(demand(worker), Integer.MAX_VALUE),
                workers.get(worker, WorkerTable.SPEED),
                workers.get(worker, WorkerTable.FAULTY) == 1);
    }

    // ---- calls and starts

    /** Adds a newly placed invocation's CPU share to the worker's demand. */
    void granted(final int invocation, final int function, final int worker) {
        final int share = share(function);
        if (share == 0) {
            return;
        }
        if (isReported(invocation, worker)) {
            workers.set(
                    worker,
                    WorkerTable.BOOKED_DEMAND,
                    bounded(
                            workers.get(worker, WorkerTable.BOOKED_DEMAND) + share,
                            Integer.MAX_VALUE));
        } else {
            charge(invocation, worker, share);
        }
    }

    /** Subtracts the CPU share of the slot's invocation, before the slot is released. */
    void released(final int slot) {
        final int invocation =
                state.level.has(LevelRule.CPU_LOAD) ? state.slots.holder(slot) : NONE;
        if (invocation == NONE) {
            return;
        }
        final int worker = state.sandboxes.get(Slots.sandboxOf(slot), SandboxTable.WORKER);
        if (invocations.get(invocation, InvocationTable.CPU_CHARGE) > 0) {
            charge(invocation, worker, 0);
        } else if (isReported(invocation, worker) && mayBeRunning(invocation)) {
            final int share = share(invocations.get(invocation, InvocationTable.FUNCTION));
            workers.set(
                    worker,
                    WorkerTable.BOOKED_DEMAND,
                    Math.max(0, workers.get(worker, WorkerTable.BOOKED_DEMAND) - share));
        }
    }

    /** Clears the booked demand when the worker becomes idle, as an idle worker sends no report. */
    void sandboxFreed(final int worker) {
        if (state.level.has(LevelRule.CPU_LOAD) && workers.get(worker, WorkerTable.BUSY) == 0) {
            workers.set(worker, WorkerTable.BOOKED_DEMAND, 0);
        }
    }

    private boolean isReported(final int invocation, final int worker) {
        return core.bookings.isBooking(invocation) && reports(worker);
    }

    /** Returns false only if a BookingUse report has shown the booking to be idle. */
    private boolean mayBeRunning(final int booking) {
        return invocations.get(booking, InvocationTable.LAST_RUN) == 0
                        && !invocations.isUncalled(booking)
                || invocations.get(booking, InvocationTable.RUNNING) == 1;
    }

    private void charge(final int invocation, final int worker, final int share) {
        workers.add(
                worker,
                WorkerTable.CHARGED_DEMAND,
                share - invocations.get(invocation, InvocationTable.CPU_CHARGE));
        invocations.set(invocation, InvocationTable.CPU_CHARGE, share);
    }

    /** Adds ({@code by} is 1) or removes (-1) a start's demand, estimated as one core. */
    void startsChanged(final int function, final int worker, final int by) {
        if (state.level.has(LevelRule.CPU_LOAD)) {

            setStartDemand(
                    worker,
                    workers.get(worker, WorkerTable.START_DEMAND)
                            + (computesToStart(function) ? by * ONE : 0));
        }
    }

    boolean computesToStart(final int function) {
        return functions.get(function, FunctionTable.KIND) != SandboxKind.SYNTHETIC.value();
    }

    private void setStartDemand(final int worker, final long demand) {
        workers.set(
                worker,
                WorkerTable.START_DEMAND,
                bounded(demand, (long) ONE * workers.get(worker, WorkerTable.STARTING)));
    }

    // ---- reports

    /** Applies a report. Values out of range are clamped, since a report only guides choices. */
    public void report(final int worker, final LoadReport report) {
        final boolean hadStartSlot = state.candidates.hasStartSlot(worker);
        final boolean wasFaulty = workers.get(worker, WorkerTable.FAULTY) == 1;
        final int sign = state.isActive(worker) ? 1 : 0;
        final int cores =
                (int) Math.max(CpuLoad.MIN_AVAILABLE, bounded(report.cores, CpuLoad.MAX_CORES));
        final int available =
                (int) Math.max(CpuLoad.MIN_AVAILABLE, bounded(report.availableCpu, cores));
        state.cpu.count(worker, -sign);
        workers.set(worker, WorkerTable.CORES, cores);
        workers.set(worker, WorkerTable.AVAILABLE_CPU, available);
        workers.set(worker, WorkerTable.IDLE_CPU, (int) bounded(report.idleCpu, available));
        workers.set(worker, WorkerTable.SPEED, (int) bounded(report.speed, MAX_SPEED));
        workers.set(worker, WorkerTable.FAULTY, report.isFaulty ? 1 : 0);
        state.cpu.count(worker, sign);
        workers.set(
                worker, WorkerTable.BOOKED_DEMAND, bounded(report.bookedDemand, Integer.MAX_VALUE));
        // The report cannot know of starts whose commands are still on their way.
        setStartDemand(
                worker,
                bounded(report.startDemand, Integer.MAX_VALUE)
                        + Math.min(
                                workers.get(worker, WorkerTable.START_DEMAND),
                                (long) ONE * workers.get(worker, WorkerTable.COMMANDS)));
        state.candidates.changed(worker);
        if (wasFaulty != report.isFaulty || hadStartSlot != state.candidates.hasStartSlot(worker)) {
            core.scheduler.capacityFreed();
        }
        for (int i = 0; i < report.functions; i++) {
            final int function = state.findFunction(report.functionIds[i]);
            if (function != NONE
                    && functions.get(function, FunctionTable.VERSION)
                            == report.functionVersions[i]) {
                measured(function, report.cpuNs[i], report.runNs[i]);
            }
        }
    }

    private void measured(final int function, final long cpuNs, final long runNs) {
        final long soloNs = Math.max(1, bounded(runNs, Limits.MAX_DURATION_NS));
        final int share = CpuLoad.share(bounded(cpuNs, Limits.MAX_DURATION_NS), soloNs);
        functions.set(function, FunctionTable.SOLO_RUN_NS, soloNs);
        if (share != share(function)) {
            functions.set(function, FunctionTable.CPU_SHARE, share);
            recharge(function, share);
            core.scheduler.mark(function);
        }
    }

    /** Applies a new CPU share to running calls, so that long calls keep no outdated charge. */
    private void recharge(final int function, final int share) {
        int looked = 0;
        for (int sandbox = state.busy.first(function);
                sandbox != NONE && looked < MAX_RECHARGED;
                sandbox = state.busy.next(sandbox)) {
            final int worker = state.sandboxes.get(sandbox, SandboxTable.WORKER);
            for (int slot = state.slots.first(sandbox);
                    slot != NONE;
                    slot = state.slots.next(slot)) {
                final int invocation = state.slots.holder(slot);
                if (invocation != NONE && !isReported(invocation, worker)) {
                    charge(invocation, worker, share);
                }
                looked++;
            }
        }
        core.steps.takeNodes(looked);
    }

    /** Resets the CPU measurements for new code, which is assumed to use no CPU until measured. */
    void forget(final int function) {
        functions.set(function, FunctionTable.CPU_SHARE, 0);
        functions.set(function, FunctionTable.SOLO_RUN_NS, 0);
    }

    private static long bounded(final long value, final long most) {
        return Math.max(0, Math.min(value, most));
    }
}
