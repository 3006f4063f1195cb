package io.berth.placement.view;

import io.berth.placement.PlacementCore;
import io.berth.placement.message.OperatorPages;
import io.berth.placement.state.WorkerTable;
import io.berth.schemas.protocol.WorkerState;
import io.berth.wire.CpuLoad;

/**
 * One worker's CPU load for display, in millicores.
 *
 * @param cores 0 if the worker reports no load or is unreachable.
 * @param available the part of the cores that other programs do not use.
 * @param demand the CPU that the worker's calls and starts need.
 * @param slow whether the cores are clearly slower than the average worker's.
 * @param faulty whether the worker reports a fault on its host.
 */
public record CpuFigures(int cores, int available, int demand, boolean slow, boolean faulty) {
    /** The value when no load figures are available. */
    public static final CpuFigures UNKNOWN = new CpuFigures(0, 0, 0, false, false);

    static CpuFigures of(final PlacementCore core, final int worker) {
        final WorkerState state =
                WorkerState.get((short) core.state.workers.get(worker, WorkerTable.STATE));
        if (!isCurrent(state) || !core.loads.reports(worker)) {
            return UNKNOWN;
        }
        final OperatorPages.WorkerCpu cpu = core.loads.describe(worker);
        return new CpuFigures(
                cpu.cores(),
                cpu.available(),
                cpu.demand(),
                CpuLoad.isSlow(cpu.speed(), core.state.cpu.meanSpeed()),
                cpu.isFaulty());
    }

    /** Whether a worker in this state still reports, so that its last figures hold. */
    public static boolean isCurrent(final WorkerState state) {
        return state == WorkerState.ACTIVE || state == WorkerState.DRAINING;
    }

    /** Demand in thousandths of the available CPU; 0 if it is not known. */
    public long loadPermille() {
        return available == 0 ? 0 : (long) demand * CpuLoad.ONE / available;
    }
}
