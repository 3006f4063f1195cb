package io.berth.placement;

import static io.berth.placement.state.RecordTable.NONE;
import static io.berth.wire.CpuLoad.ONE;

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
 * Keeps the CPU demand on each worker (rule 55). A call that goes through the log is charged
 * exactly, from its grant to its end. The log sees neither the runs under a booking nor whether a
 * start computes, so the worker reports that demand, and each report replaces the estimates that
 * were added since the previous one. A wrong or lost report therefore leaves no lasting error.
 */
public final class WorkerLoads {
    /**
     * Slots whose charge follows a new CPU share at once. The others keep theirs until they end.
     */
    private static final int MAX_RECHARGED = 64;

    private static final int MAX_SPEED = 0xFFFF;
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

    // ---- questions

    public boolean reports(final int worker) {
        return workers.get(worker, WorkerTable.AVAILABLE_CPU) > 0;
    }

    /** Millicores that the calls and starts on the worker need. */
    public long demand(final int worker) {
        return workers.get(worker, WorkerTable.CHARGED_DEMAND)
                + workers.get(worker, WorkerTable.BOOKED_DEMAND)
                + workers.get(worker, WorkerTable.START_DEMAND);
    }

    /**
     * How much longer one more computation takes on the worker than on a free core of the average
     * worker, in thousandths.
     */
    int slowdown(final int worker) {
        return state.cpu.isKnown() ? slowdown(worker, 0) : ONE;
    }

    /**
     * The same for a call that is part of the demand already. A worker of an older release counts
     * as an average one, so that it neither attracts all work nor loses it.
     *
     * @param own the millicores of that call.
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

    /**
     * How much longer a whole call of the function takes if its computations have this slowdown.
     */
    long callSlowdown(final int function, final int slowdown) {
        final long soloNs = functions.get(function, FunctionTable.SOLO_RUN_NS);
        if (soloNs == 0) {
            return ONE;
        }
        final long computing =
                Math.min(ONE, share(function) * (soloNs + CpuLoad.HANDOVER_NS) / soloNs);
        return ONE + (slowdown - ONE) * computing / ONE;
    }

    /** Whether the worker's own calls leave a core, which other programs may be using in part. */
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

    /** The invocation has got a slot on the worker. */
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

    /** The slot is about to lose its holder. */
    void released(final int slot) {
        final int invocation = state.level.isAtLeast(3) ? state.slots.holder(slot) : NONE;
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

    /**
     * A sandbox of the worker holds no slot any more. If none does, nothing is booked there. An
     * idle worker sends no report that would correct what is left of the estimates.
     */
    void sandboxFreed(final int worker) {
        if (state.level.isAtLeast(3) && workers.get(worker, WorkerTable.BUSY) == 0) {
            workers.set(worker, WorkerTable.BOOKED_DEMAND, 0);
        }
    }

    private boolean isReported(final int invocation, final int worker) {
        return core.bookings.isBooking(invocation) && reports(worker);
    }

    /** Only a BookingUse can show that a booking is idle, and it also names the last run. */
    private boolean mayBeRunning(final int booking) {
        return invocations.get(booking, InvocationTable.LAST_RUN) == 0
                || invocations.get(booking, InvocationTable.RUNNING) == 1;
    }

    private void charge(final int invocation, final int worker, final int share) {
        workers.add(
                worker,
                WorkerTable.CHARGED_DEMAND,
                share - invocations.get(invocation, InvocationTable.CPU_CHARGE));
        invocations.set(invocation, InvocationTable.CPU_CHARGE, share);
    }

    /**
     * The worker has one start more (1) or less (-1). A start needs a core until a report says
     * otherwise.
     */
    void startsChanged(final int function, final int worker, final int by) {
        if (state.level.isAtLeast(3)) {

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

    /** Long calls would otherwise keep a charge from before they began to block, or to compute. */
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

    /** New code has not been measured, so it is assumed to wait. */
    void forget(final int function) {
        functions.set(function, FunctionTable.CPU_SHARE, 0);
        functions.set(function, FunctionTable.SOLO_RUN_NS, 0);
    }

    private static long bounded(final long value, final long most) {
        return Math.max(0, Math.min(value, most));
    }
}
